/* ocf_names.h - the names of exit codes, for golden cases and for the messages of failed tests. */
#pragma once

#include "base/error.h"

static inline const char *ocf_code_name(enum ocf_code code)
{
	switch (code) {
	case OCF_SUCCESS:
		return "OCF_SUCCESS";
	case OCF_ERR_GENERIC:
		return "OCF_ERR_GENERIC";
	case OCF_ERR_ARGS:
		return "OCF_ERR_ARGS";
	case OCF_ERR_UNIMPLEMENTED:
		return "OCF_ERR_UNIMPLEMENTED";
	case OCF_ERR_PERM:
		return "OCF_ERR_PERM";
	case OCF_ERR_INSTALLED:
		return "OCF_ERR_INSTALLED";
	case OCF_ERR_CONFIGURED:
		return "OCF_ERR_CONFIGURED";
	case OCF_NOT_RUNNING:
		return "OCF_NOT_RUNNING";
	case OCF_RUNNING_PROMOTED:
		return "OCF_RUNNING_PROMOTED";
	case OCF_FAILED_PROMOTED:
		return "OCF_FAILED_PROMOTED";
	case OCF_DEGRADED:
		return "OCF_DEGRADED";
	case OCF_DEGRADED_PROMOTED:
		return "OCF_DEGRADED_PROMOTED";
	}
	return "not an OCF code";
}
