"""The parts of tests/cluster/maintenance."""
