/* What the agent of the address is asked for, where the address belongs, and what is said to neighbours. What it does with a real network:
 * tests/address/run. */
#include "unit.h"

#include "core/address/address.h"
#include "core/address/address_config.h"
#include "core/address/neighbour.h"

static struct ip ip(const char *text)
{
	struct ip ip = {0};
	assert_true(ip_parse(text, &ip));
	return ip;
}

TEST(an_address_is_read_and_written)
{
	static const char *const good[] = {"10.9.0.50", "255.255.255.255", "::", "2001:db8::1", "fe80::1"},
				 *const bad[] = {"",	       "10.9.0",       "10.9.0.256",	   "10.9.0.50/24",
						 " 10.9.0.50", "010.9.0.50.1", "2001:db8::1%eth0", "g::"};
	char text[IP_TEXT];
	struct ip read = ip("::1");
	for (size_t i = 0; i < countof(good); i++) {
		struct ip one = ip(good[i]);
		assert_string_equal(ip_text(&one, text), good[i]);
	}
	for (size_t i = 0; i < countof(bad); i++)
		assert_false(ip_parse(bad[i], &read));
	assert_string_equal(ip_text(&read, text), "::1");
}

TEST(an_address_is_in_a_network_by_its_first_bits)
{
	struct ip one = ip("10.9.130.50"), net = ip("10.9.128.0"), v6 = ip("2001:db8::1");
	assert_true(ip_in(&one, &net, 17) && ip_in(&one, &net, 22) && !ip_in(&one, &net, 23) && ip_in(&one, &net, 0));
	assert_true(ip_in(&one, &one, 32) && !ip_in(&one, &one, 33) && !ip_in(&one, &net, 32));
	assert_true(!ip_in(&one, &v6, 0) && ip_in(&v6, &v6, 128));
}

static struct net_route routes[] = {
    {.link = 1, .prefix = 8, .to = {4, {10}}},
    {.link = 2, .prefix = 24, .metric = 200, .to = {4, {10, 9, 0}}},
    {.link = 3, .prefix = 24, .metric = 100, .to = {4, {10, 9, 0}}},
    {.link = 4, .prefix = 32, .to = {4, {10, 9, 0, 50}}},
    {.link = 5, .prefix = 0, .to = {4, {0}}},
};
static const struct net_routes all_routes = {routes, countof(routes)};

static struct place place(unsigned int link, unsigned int prefix)
{
	struct address_config config = {.ip = ip("10.9.0.50"), .prefix = prefix};
	return address_place(&config, link, &all_routes);
}

TEST(the_smallest_network_has_the_address)
{
	struct place found = place(0, 0);
	assert_true(found.link == 3 && found.prefix == 24); /* of two alike, the one that the kernel prefers */
	found = place(0, 32);
	assert_true(found.link == 3 && found.prefix == 32);
	found = place(1, 0);
	assert_true(found.link == 1 && found.prefix == 8);
	found = place(7, 16);
	assert_true(found.link == 7 && found.prefix == 16);
	assert_int_equal(place(7, 0).link, 0);
	assert_int_equal(place(5, 0).link, 0); /* the way to everywhere is no network */
}

static struct ip broadcast(const char *given, char rule)
{
	struct net_address others[] = {{.link = 1, .prefix = 24, .ip = ip("10.9.1.1"), .broadcast = ip("10.9.1.255")},
				       {.link = 2, .prefix = 24, .ip = ip("10.9.0.2"), .broadcast = ip("10.9.0.254")},
				       {.link = 1, .prefix = 24, .ip = ip("10.9.0.1"), .broadcast = ip("10.9.0.255")}};
	struct net_addresses addresses = {others, countof(others)};
	struct address_config config = {.ip = ip("10.9.0.50"), .broadcast_rule = rule};
	if (given)
		config.broadcast = ip(given);
	return address_broadcast(&config, (struct place){.link = 1, .prefix = 26}, &addresses);
}

TEST(the_broadcast_address_is_given_or_that_of_the_network)
{
	char text[IP_TEXT];
	struct ip found = broadcast(nullptr, 0);
	assert_string_equal(ip_text(&found, text), "10.9.0.255");
	found = broadcast("10.9.0.7", 0);
	assert_string_equal(ip_text(&found, text), "10.9.0.7");
	found = broadcast(nullptr, '+');
	assert_string_equal(ip_text(&found, text), "10.9.0.63");
	found = broadcast(nullptr, '-');
	assert_string_equal(ip_text(&found, text), "10.9.0.0");
}

static const struct net_link card = {
    .index = 1, .type = 1, .own = {6, {2, 0, 0, 0, 0, 1}}, .broadcast = {6, {255, 255, 255, 255, 255, 255}}};

TEST(who_has_the_address_says_so_and_who_asks_does_not)
{
	static const char *const both[] = {"10.9.0.50", "fd00:9::50"};
	for (size_t i = 0; i < countof(both); i++) {
		struct ip one = ip(both[i]), other = ip(i ? "fd00:9::51" : "10.9.0.51");
		struct message announced = neighbour_say(SAYING_ANNOUNCE, &card, &one), asked = neighbour_say(SAYING_ASK, &card, &one);
		struct hardware who = {0};
		char text[HARDWARE_TEXT];
		assert_int_equal(announced.length, i ? 32 : 28);
		assert_true(neighbour_claims(announced.bytes, announced.length, &one, &who));
		assert_string_equal(hardware_text(&who, text), "02:00:00:00:00:01");
		assert_false(neighbour_claims(announced.bytes, announced.length, &other, &who));
		assert_false(neighbour_claims(asked.bytes, asked.length, &one, &who));
		for (size_t length = 0; length < (i ? 24 : 28); length++)
			assert_false(neighbour_claims(announced.bytes, length, &one, &who));
	}
}

/* Each in memory of its own, so that a sanitizer sees a byte too far. */
TEST(what_strangers_send_is_read_within_its_bounds)
{
	unsigned int seed = 1;
	struct ip v4 = ip("10.9.0.50"), v6 = ip("fd00:9::50");
	for (unsigned int i = 0; i < 200000; i++) {
		const struct ip *one = i % 2 ? &v4 : &v6;
		struct message message = neighbour_say(SAYING_ANNOUNCE, &card, one);
		size_t length = (size_t)rand_r(&seed) % (message.length + 40);
		uint8_t *bytes = mem_alloc(length);
		struct hardware who;
		memcpy(bytes, message.bytes, length < message.length ? length : message.length);
		for (unsigned int changes = (unsigned int)rand_r(&seed) % 4; changes && length; changes--)
			bytes[(size_t)rand_r(&seed) % length] = (uint8_t)rand_r(&seed);
		if (neighbour_claims(bytes, length, one, &who))
			assert_true(who.length <= HARDWARE_MAX);
		free(bytes);
	}
}

TEST(whatever_the_parameters_are_they_are_taken_or_refused_with_a_sentence)
{
	static const char *const words[] = {
	    "10.9.0.50", "fd00::1", "eth0", "eth0:x", ":",    "24",	    "255.255.0.0",	    "+",  "true",
	    "false",	 "forever", "",	    "-1",     "a\nb", "4294967295", "99999999999999999999", "..", "/"};
	unsigned int seed = 1, taken = 0;
	for (unsigned int i = 0; i < 100000; i++) {
		char *env[8] = {0};
		struct address_config config;
		struct error err = {0};
		env[0] = str_printf("OCF_RESKEY_ip=%s", words[(unsigned int)rand_r(&seed) % 3]);
		for (size_t n = 1; n < countof(env) - 1; n++)
			env[n] = str_printf("OCF_RESKEY_%s=%s", address_params[(size_t)rand_r(&seed) % address_param_count].name,
					    words[(size_t)rand_r(&seed) % countof(words)]);
		if (address_config_load(env, false, &config, &err) == 0) {
			taken++;
			assert_true(config.ip.length && config.prefix <= 8u * config.ip.length);
			address_config_clear(&config);
		} else {
			assert_true(err.code == OCF_ERR_CONFIGURED && *err.sentence);
		}
		assert_int_equal(address_config_load(env, true, &config, &err), 0);
		address_config_clear(&config);
		for (size_t n = 0; env[n]; n++)
			free(env[n]);
	}
	assert_true(taken >= 100 && taken <= 99900);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_address_is_read_and_written),
	    cmocka_unit_test(an_address_is_in_a_network_by_its_first_bits),
	    cmocka_unit_test(the_smallest_network_has_the_address),
	    cmocka_unit_test(the_broadcast_address_is_given_or_that_of_the_network),
	    cmocka_unit_test(who_has_the_address_says_so_and_who_asks_does_not),
	    cmocka_unit_test(what_strangers_send_is_read_within_its_bounds),
	    cmocka_unit_test(whatever_the_parameters_are_they_are_taken_or_refused_with_a_sentence),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
