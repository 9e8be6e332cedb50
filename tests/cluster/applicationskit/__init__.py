"""The tests of tests/cluster/applications."""
