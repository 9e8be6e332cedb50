"""The nodes of a standby site have the stored values of the active one."""
from siteskit import two_sites

up = two_sites.unfenced_up


def provisioned(sites):
    two_sites.wait_standby(sites.west)
    two_sites.expect_same_site(sites)


TESTS = [("a standby site has all values", provisioned)]
