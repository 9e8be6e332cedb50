"""The parts of tests/cluster/amnesia."""
