"""The tests of tests/cluster/database."""
