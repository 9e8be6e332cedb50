/* version.h - the commit that this build is of. make writes the definition into a file of its own, so that a new commit recompiles only that. */
#pragma once

/* "bd543de", "bd543de-modified" or "unknown". The release's number is PACKAGE_VERSION. */
extern const char version_commit[];
