/* systemctl.h - asks systemd about a unit, or has it started. */
#pragma once

/* Runs `systemctl VERB UNIT` without waiting for the unit, and tells whether that has succeeded. */
bool systemctl(const char *verb, const char *unit);
