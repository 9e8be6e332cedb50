/* How the nodes' offers lead to a mode. Words are those of tls_offer_format(). */
#include <string.h>

#include "base/str.h"
#include "core/config/certificates.h"
#include "core/tls/tls_offer.h"
#include "unit.h"

#define OURS "verify,ca:7"
#define BEST "verify,certified"

TEST(the_common_mode_falls_on_evidence_and_rises_on_all_of_it)
{
	static const struct {
		const char *before, *offers[3], *after;
	} rows[] = {
	    {"none", {OURS, OURS, OURS}, BEST},
	    {"none", {OURS, OURS, "unknown"}, "none"},
	    {"none", {OURS, "verify,certified,ca:7", "unknown"}, BEST},
	    {"none", {OURS, OURS, nullptr}, "none"},
	    {"none", {OURS, OURS, "verify,ca:9"}, "none"},
	    {"none", {"unknown", OURS, OURS}, "none"},
	    {BEST, {OURS, "unknown", "unknown"}, BEST},
	    {BEST, {OURS, OURS, "verify,ca:9"}, BEST},
	    {BEST, {OURS, OURS, "encrypt,ca:7"}, "encrypt,certified"},
	    {BEST, {OURS, OURS, "encrypt"}, "encrypt"},
	    {BEST, {OURS, OURS, nullptr}, "none"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		struct tls_offer offers[3];
		for (size_t k = 0; k < countof(offers); k++)
			offers[k] = tls_offer_parse(rows[i].offers[k]);
		_cleanup_free_ char *after = tls_mode_format(tls_common_mode(tls_mode_parse(rows[i].before), offers, 3, 3));
		assert_string_equal(after, rows[i].after);
	}
}

/* Texts of random pieces: whatever is read of one is written and read again unchanged, and no key passes for a certificate. */
TEST(random_words_and_files_are_read_safely)
{
	static const char *const pieces[] = {"verify",
					     "none",
					     ",",
					     ",ca:",
					     "4294967296",
					     "7",
					     "asks",
					     " ",
					     "\n",
					     "-----",
					     "-----BEGIN CERTIFICATE-----\n",
					     "-----END CERTIFICATE-----\n",
					     "-----BEGIN PRIVATE KEY-----\n"};
	uint32_t seed = 1;
	for (int round = 0; round < 20000; round++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		for (int i = 0; i <= round % 9; i++) {
			seed = seed * 1664525 + 1013904223;
			strbuf_add(&text, pieces[(seed >> 16) % countof(pieces)]);
		}
		const struct tls_offer offer = tls_offer_parse(text.text);
		_cleanup_free_ char *word = tls_offer_format(&offer), *certificates = certificates_of(text.text);
		const struct tls_offer again = tls_offer_parse(word);
		_cleanup_free_ char *same = tls_offer_format(&again);
		assert_string_equal(word, same);
		assert_null(strstr(certificates, "PRIVATE"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_common_mode_falls_on_evidence_and_rises_on_all_of_it),
	    cmocka_unit_test(random_words_and_files_are_read_safely),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
