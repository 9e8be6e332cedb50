"""Judges the notes of shop.py by what the nodes hold in the end. Pure."""

CHECKS = ("lost", "vanished", "order", "sums", "unequal")


def wrong_sums(lists, balances, where):
    for group in {*lists, *balances}:
        total = sum(lists.get(group, ()))
        if balances.get(group) != [total, -total]:
            yield "sums", f"{where}: group {group} has {balances.get(group)}, and its list says {total}"


def of_writes(writes, lists):
    """What was answered before another was sent stands before it."""
    for group, number in writes.keys() - {(group, number) for group, numbers in lists.items() for number in numbers}:
        yield "lost", f"{number} of group {group} was acknowledged"
    for group, numbers in lists.items():
        if len(set(numbers)) != len(numbers):
            yield "order", f"group {group} has a number twice"
        latest = 0
        for number in numbers:
            sent, answered = writes.get((group, number), (0, float("inf")))
            if answered < latest:
                yield "order", f"{number} of group {group} stands behind one that was sent after its answer"
            latest = max(latest, sent)


def of_read(seen, lists):
    for group, numbers in seen.items():
        if lists.get(group, [])[:len(numbers)] != numbers:
            gone = set(numbers) - set(lists.get(group, ()))
            yield from (("vanished", f"{number} of group {group} was read") for number in gone)
            if not gone:
                yield "order", f"group {group} was read in another order"


def audit(notes, nodes):
    """nodes: {name: (lists, balances)}. A set of (one of CHECKS, sentence)."""
    writes = {(note[1], note[2]): note[3:] for note in notes if note[0] == "acked"}
    reads = [note[3:] for note in notes if note[0] == "read"]
    first, *_ = nodes
    found = {finding for read in reads for finding in wrong_sums(*read, "a read")}
    for name, (lists, balances) in nodes.items():
        found.update(of_writes(writes, lists), wrong_sums(lists, balances, name), *(of_read(seen, lists) for seen, _ in reads))
        if nodes[name] != nodes[first]:
            found.add(("unequal", f"{name} and {first}"))
    return found
