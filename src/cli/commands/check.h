/* check.h - whether the cluster's configuration, this node, and its ways to the others are as a database needs them. Changes nothing. */
#pragma once

#include "cli/job/request.h"

int check_command(const struct request *request);
