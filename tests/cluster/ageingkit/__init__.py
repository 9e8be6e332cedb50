"""The parts of tests/cluster/ageing."""
