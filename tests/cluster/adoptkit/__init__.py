"""The parts of tests/cluster/adopt."""
