"""The parts of tests/cluster/failpoints."""
