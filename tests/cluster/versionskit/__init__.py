"""The tests of tests/cluster/versions."""
