#include "health/health.h"

#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "core/facts/facts.h"

static const struct {
	const char *path;
	enum health_question question;
} questions[] = {
    {"/primary", HEALTH_PRIMARY},
    {"/replica", HEALTH_REPLICA},
    {"/reads", HEALTH_READS},
};

bool health_request_ends(const char *text)
{
	return strstr(text, "\n\r\n") || strstr(text, "\n\n");
}

/* "/primary", "/db/primary", with or without a query behind it. */
static int path_parse(const char *path, size_t length, struct health_request *ret)
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
	size_t end = strcspn(path, "?"), name = strspn(path + 1, allowed);
	length = end < length ? end : length;
	if (name && path[name + 1] == '/' && name + 1 < length && name < sizeof(ret->database)) {
		memcpy(ret->database, path + 1, name);
		path += name + 1;
		length -= name + 1;
	}
	for (size_t i = 0; i < ARRAY_LENGTH(questions); i++)
		if (strlen(questions[i].path) == length && strncmp(path, questions[i].path, length) == 0)
			ret->question = questions[i].question;
	return ret->question ? 200 : 404;
}

struct health_request health_request_parse(const char *text)
{
	struct health_request request = {.status = 400};
	size_t method = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
	const char *path = text + method + 1;
	if (!method || text[method] != ' ' || *path != '/' || !health_request_ends(text))
		return request;
	size_t length = strcspn(path, " \r\n");
	if (strncmp(path + length, " HTTP/1.", 8) != 0)
		return request;
	request.head = strncmp(text, "HEAD ", 5) == 0;
	request.status = request.head || strncmp(text, "GET ", 4) == 0 ? path_parse(path, length, &request) : 405;
	return request;
}

static const char *primary_missed(const struct health_facts *facts)
{
	if (facts->role != ROLE_PRIMARY)
		return "this node is not the primary";
	if (facts->latest != TRI_YES)
		return "this node was the primary, and another was promoted since";
	if (facts->quorum != TRI_YES)
		return facts->quorum == TRI_NO ? "this node is the primary, and has no quorum"
					       : "this node is the primary, and Corosync does not say whether it has quorum";
	return NULL;
}

int health_judge(enum health_question question, const struct health_facts *facts, char ret_why[static HEALTH_WHY_MAX])
{
	const char *missed = NULL, *state = facts->state;
	if (facts->runs != TRI_YES)
		missed = "the server does not run here";
	else if (question == HEALTH_PRIMARY)
		missed = primary_missed(facts);
	else if (question == HEALTH_REPLICA && facts->role != ROLE_REPLICA)
		missed = "this node is not a replica";
	else if (facts->reads != TRI_YES)
		missed = "this node may not serve reads now";
	snprintf(ret_why, HEALTH_WHY_MAX, "%s%s%.128s",
		 missed			      ? missed
		 : question == HEALTH_PRIMARY ? "this node is the primary"
					      : "this node may serve reads",
		 *state ? ": " : "", state);
	return missed ? 503 : 200;
}
