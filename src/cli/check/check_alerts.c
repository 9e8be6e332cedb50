#include "cli/check/check_alerts.h"

#include "base/str.h"
#include "cli/alert/recipients.h"
#include "io/files.h"
#include "run/node/store.h"

enum {
	LOOKED_MS = 300000, /* ten runs of the timer */
	UNSENT_BYTES = 4096,
};

static void advise(const struct adviser *adviser, const char *sentence, const char *command)
{
	adviser->tell(
	    adviser->data,
	    &(struct finding){.what = "notifications", .where = adviser->database->name, .present = sentence, .command = command});
}

void recipients_advise(const struct adviser *adviser, const struct overview *overview)
{
	_cleanup_(recipients_clear) struct recipients recipients = recipients_read(overview, adviser->database->name);
	/* An alert that gets only the changes has an advice of its own. */
	if (!recipients.count)
		advise(adviser, "without Prometheus, nobody is told of trouble", "systole setup --apply --ssh --alert ADDRESS");
}

static bool has_sendmail(void)
{
	return path_exists("/usr/sbin/sendmail") == PRESENCE_YES || path_exists("/usr/lib/sendmail") == PRESENCE_YES ||
	       path_exists("/usr/bin/sendmail") == PRESENCE_YES;
}

static bool any_is_mail(const struct recipients *recipients)
{
	for (size_t i = 0; i < recipients->count; i++)
		if (recipient_is_mail(recipients->items[i].address))
			return true;
	return false;
}

void sending_advise(const struct adviser *adviser, const struct overview *overview)
{
	const char *name = adviser->database->name;
	_cleanup_(recipients_clear) struct recipients recipients = recipients_read(overview, name);
	_cleanup_free_ char *list = str_printf(TROUBLES_FILE, name), *unsent = str_printf(UNSENT_FILE, name);
	_cleanup_free_ char *failure = store_read(unsent, UNSENT_BYTES);
	uint64_t age_ms;
	if (!recipients.count)
		return;
	if (!file_age_ms(list, &age_ms) || age_ms > LOOKED_MS)
		advise(adviser, "this node has not looked for troubles lately. Its timer must run `systole metrics --notify`",
		       "systemctl enable --now systole-metrics.timer");
	if (any_is_mail(&recipients) && !has_sendmail()) {
		advise(adviser, "this node cannot send mail. Install a mail transfer agent that has the program sendmail", nullptr);
	} else if (!str_empty(failure)) {
		_cleanup_free_ char *sentence = str_printf("the last message of this node has failed: %s", failure);
		advise(adviser, sentence, nullptr);
	}
}
