"""The tests of tests/cluster/copies."""
