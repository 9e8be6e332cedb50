"""The parts of tests/cluster/web."""
