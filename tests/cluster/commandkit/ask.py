"""What `systole` says on a node."""

SOON_S = 30         # monitors run every one or two seconds, and Pacemaker calculates in between


def systole(lab, node, *words):
    """Its exit status, and what it has printed."""
    result = lab.node(node).run(["systole", *words], timeout=600 if "setup" in words else 240)
    return result.returncode, result.stdout + result.stderr


def says(lab, node, wanted, *words):
    """Once the monitors have run. Returns all of what it says then."""
    texts = []

    def said():
        texts.append(systole(lab, node, *words)[1])
        return wanted in plain(texts[-1]) or texts[-1][-600:]
    lab.wait_until(said, SOON_S, f"`systole {' '.join(words)}` on {node} to say {wanted!r}")
    return texts[-1]


def plain(text):
    """A sentence that was folded for a screen, in one line."""
    return " ".join(text.split())
