#include <string.h>

#include "health/health.h"
#include "fuzz.h"

const char fuzz_name[] = "health";

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_free_ char *text = fuzz_text(data, size);
	const struct health_request request = health_request_parse(text);

	MUST(request.status == 200 || request.status == 400 || request.status == 404 || request.status == 405);
	MUST((request.status == 200) == (request.question != HEALTH_NONE));
	MUST(request.status == 400 || health_request_ends(text));
	/* It is compared with the names of directories, and printed. */
	MUST(strlen(request.database) < sizeof(request.database) && !strpbrk(request.database, "/ \r\n"));
	return 0;
}
