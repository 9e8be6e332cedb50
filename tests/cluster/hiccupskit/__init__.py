"""The tests of tests/cluster/hiccups."""
