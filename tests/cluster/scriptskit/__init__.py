"""Scripts of the releases: their command lines, run by the released programs and by this one on the same cluster."""
