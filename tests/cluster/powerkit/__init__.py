"""The tests of the sync before an acknowledgement."""
