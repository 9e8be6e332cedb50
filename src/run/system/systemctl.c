#include "run/system/systemctl.h"

#include "io/proc_program.h"

#define ANSWER_MS 1000

bool systemctl(const char *verb, const char *unit)
{
	return program_run(&(struct program){.argv = WORDS("systemctl", "--no-block", verb, unit), .limit_ms = ANSWER_MS}, nullptr) == 0;
}
