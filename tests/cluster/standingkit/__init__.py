"""The tests of tests/cluster/standing."""
