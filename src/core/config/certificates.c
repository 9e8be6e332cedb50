#include "core/config/certificates.h"

#include <arpa/inet.h>

#include "base/str.h"
#include "core/config/config.h"
#include "core/config/param.h"

#define DAY_S 86400
#define WARNED_DAYS 30

char *certificates_ca(const struct config *config)
{
	return config->tls == TLS_VERIFY ? str_printf("%s/" CERTIFICATE_CA, config->certificates) : NULL;
}

char *certificate_warning(uint64_t until_s, uint64_t now_s)
{
	uint64_t days = until_s > now_s ? (until_s - now_s) / DAY_S : 0;
	if (days >= WARNED_DAYS)
		return NULL;
	return str_printf("the TLS certificate expires in %llu day%s: renew it, then run systole certificates --ssh",
			  (unsigned long long)days, days == 1 ? "" : "s");
}

bool certificate_names_valid(const char *list)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
	for (const char *at = list; *(at += strspn(at, " ,")); at += strcspn(at, " ,")) {
		_cleanup_free_ char *word = str_ndup(at, strcspn(at, " ,"));
		const char *name = str_starts(word, "*.") ? word + 2 : word;
		bool dns = *name && *name != '.' && !name[strspn(name, letters)] && !strstr(name, "..") && strlen(word) < 254;
		if (!dns && inet_pton(AF_INET6, word, &(struct in6_addr){0}) != 1)
			return false;
	}
	return strlen(list) <= 4096;
}
