"""The tests of tests/cluster/defaults."""
