"""The parts of tests/cluster/fencing."""
