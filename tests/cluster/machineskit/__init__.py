"""The stories of tests/cluster/machines."""
