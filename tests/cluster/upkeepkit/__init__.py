"""The parts of tests/cluster/upkeep."""
