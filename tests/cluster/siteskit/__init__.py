"""The tests of tests/cluster/sites."""
