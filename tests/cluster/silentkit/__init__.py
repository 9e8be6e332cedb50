"""The tests of tests/cluster/silent: (title, test), or (title, test, the one server that it is for)."""
