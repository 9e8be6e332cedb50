/* monitors.h - the monitors of a primitive in a test's CIB. Without them, the command takes its nodes for unmonitored. */
#pragma once

#define MONITOR_OPERATIONS                                                                                                  \
	"<operations><op name='monitor' interval='1s' role='Promoted'/><op name='monitor' interval='10s' role='Promoted'/>" \
	"<op name='monitor' interval='2s'/><op name='monitor' interval='11s'/><op name='stop' on-fail='ignore'/></operations>"
