/* Lists of connections, their datagrams and packets, and what is read to warm a replica. */
#include "core/cache/chunk.h"
#include "core/cache/warmth.h"
#include "core/clients/packet.h"
#include "core/config/certificates.h"
#include "unit.h"

static unsigned int seed = 1128;

static unsigned int below(unsigned int limit)
{
	return (unsigned int)rand_r(&seed) % limit;
}

static struct connection connection_draw(void)
{
	struct connection drawn = {0};
	for (size_t i = 0; i < sizeof(drawn); i++)
		((uint8_t *)&drawn)[i] = (uint8_t)below(256);
	drawn.server.length = drawn.client.length = below(2) ? 4 : 16;
	drawn.syn_length = (uint8_t)(below(2) ? 0 : 20 + 4 * below(11));
	return drawn;
}

static size_t datagram_draw(struct connection items[static 100], struct datagram *ret)
{
	for (size_t i = 0; i < 100; i++)
		items[i] = connection_draw();
	return datagram_format(&(struct datagram_header){1, 2, UINT64_MAX - 3, 4}, items, below(100), ret);
}

TEST(a_datagram_reads_as_it_was_written)
{
	for (int round = 0; round < 200; round++) {
		_cleanup_(connections_clear) struct connections read = {0};
		struct connection items[100];
		struct datagram_header header;
		struct datagram datagram;
		size_t count = datagram_draw(items, &datagram);
		assert_true(datagram_parse(&datagram, &header, &read));
		assert_true(header.sender == 1 && header.round == 2 && header.cookie == UINT64_MAX - 3 && header.echo == 4);
		assert_int_equal(read.count, count);
		for (size_t i = 0; i < count; i++) {
			const struct packet sent = packet_make(PACKET_SYN, &items[i], 3306),
					    got = packet_make(PACKET_SYN, &read.items[i], 3306);
			assert_memory_equal(sent.bytes, got.bytes, items[i].syn_length ? sent.length : sent.length - 16);
		}
		datagram.length--;
		assert_false(datagram_parse(&datagram, &header, &read));
	}
}

TEST(a_damaged_datagram_yields_nothing_but_a_bare_syn_to_the_servers_port)
{
	size_t accepted = 0;
	for (int round = 0; round < 2000; round++) {
		_cleanup_(connections_clear) struct connections read = {0};
		struct connection items[100];
		struct datagram datagram;
		(void)datagram_draw(items, &datagram);
		for (unsigned int n = below(30); n; n--)
			datagram.bytes[below(DATAGRAM_MAX)] = (uint8_t)below(256);
		accepted += datagram_parse(&datagram, &(struct datagram_header){0}, &read);
		for (size_t i = 0; i < read.count; i++) {
			const struct packet packet = packet_make(PACKET_SYN, &read.items[i], 3306);
			const uint8_t *tcp = packet.bytes + (packet.to.length == 4 ? 20 : 40);
			assert_int_equal(tcp[2] << 8 | tcp[3], 3306);
			assert_int_equal(tcp[13], PACKET_SYN);
			assert_ptr_equal(tcp + tcp[12] / 4, packet.bytes + packet.length);
		}
	}
	assert_true(accepted > 100 && accepted < 1900);
}

TEST(a_list_is_bounded_and_keeps_the_syn_of_a_duplicate)
{
	_cleanup_(connections_clear) struct connections list = {0};
	struct connection one = connection_draw();
	for (size_t i = 0; i < 2 * CONNECTIONS_MAX; i++) {
		one.port = (uint16_t)(i % 300);
		one.syn_length = i / 300 == 7 ? 20 : 0;
		connections_add(&list, &one);
	}
	assert_int_equal(list.count, CONNECTIONS_MAX);
	connections_sort(&list);
	assert_int_equal(list.count, 300);
	assert_int_equal(list.items[299].syn_length, 20);
	assert_true(connections_contain(&list, &one));
	one.client.bytes[0]++;
	assert_false(connections_contain(&list, &one));
}

/* Returns the shares of 880 pages after so many reads of two large tables, and replaces the history. The caller frees. */
static char *shares_after(uint64_t orders, uint64_t visits, uint64_t uptime_s, char **history)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	struct strbuf out = {0};
	hot_indexes_add(&hot, "shop", "orders", "day", 80, 0);
	hot_indexes_add(&hot, "shop", "visits", "uuid", 5000, 0);
	hot_indexes_add(&hot, "shop", "orders", "unused", 9000, 0);
	hot_indexes_add(&hot, "shop", "orders", "PRIMARY", 5000, 0);
	hot_indexes_sort(&hot);
	hot_indexes_count(&hot, "shop", "orders", "day", orders);
	hot_indexes_count(&hot, "shop", "visits", nullptr, visits);
	hot_indexes_count(&hot, "shop", "dropped", nullptr, 7);
	_cleanup_free_ char *now = hot_indexes_age(&hot, *history, 1, uptime_s);
	str_set(history, now);
	hot_indexes_fit(&hot, 1000);
	assert_true(hot.pages <= 880);
	for (size_t i = 0; i < hot.count; i++)
		if (hot.items[i].pages)
			strbuf_addf(&out, "%s=%u ", hot.items[i].name, (unsigned int)hot.items[i].pages);
	return strbuf_take(&out);
}

TEST(the_indexes_that_are_read_share_the_buffer_pool)
{
	_cleanup_free_ char *history = nullptr, *both = shares_after(299 * 299, 99 * 99, 0, &history),
			    *glance = shares_after(0, 2, 0, &history);
	assert_string_equal(both, "day=80 uuid=200 PRIMARY=600 ");
	assert_string_equal(glance, "uuid=32 ");
}

TEST(old_reads_fade)
{
	_cleanup_free_ char *history = nullptr, *shares = nullptr;
	for (uint64_t hour = 0; hour < 200; hour++) {
		free(shares);
		shares = shares_after(1000000000, hour * 1000000, hour * 3600, &history);
	}
	assert_non_null(strstr(shares, "uuid=879 "));
}

TEST(any_history_gives_shares_that_fit)
{
	_cleanup_free_ char *history = nullptr;
	for (unsigned int round = 0; round < 3000; round++) {
		free(shares_after(UINT64_MAX >> below(64), below(9), below(9) ? round : UINT64_MAX, &history));
		history[below((unsigned int)strlen(history))] = "09 \n-x"[below(7)];
	}
}

TEST(a_few_missing_pages_make_no_replica_cold)
{
	const struct warmth warmth = {.page_bytes = 16384, .wanted = 100000, .passed = 3000, .missed = 500, .unread = 2000};
	assert_false(warmth_lacks(&warmth, 2999));
	assert_true(warmth_lacks(&warmth, 3000));
	assert_int_equal(warmth_forecast(&warmth), 48500);
	_cleanup_free_ char *word = warmth_word(&warmth, WARMTH_PARTLY, 48500), *message = warmth_message("node2", word);
	assert_non_null(strstr(message, "node2 is partly cold: it has 51 %"));
}

TEST(a_chunk_goes_on_from_the_last_key)
{
	const struct hot_index index = {.schema = (char *)"shop", .table = (char *)"a-`b", .name = (char *)"k"};
	const struct index_key key = {{{"x", .nullable = true}, {"y", .descending = true}}, 2};
	_cleanup_free_ char *statement = chunk_statement(&index, &key, 2, 70);
	assert_string_equal(strstr(statement, "FROM"),
			    "FROM `shop`.`a-``b` AS hot FORCE INDEX (`k`) WHERE `x` <=> @odd0 AND `y` <=> @odd1 OR "
			    "TRUE AND (`x` < @odd0 OR `x` IS NULL AND @odd0 IS NOT NULL) OR `x` <=> @odd0 AND (`y` > @odd1) "
			    "ORDER BY `x` DESC, `y` LIMIT 70, 1 INTO @reached, @advanced, @even0, @even1");
}

TEST(no_name_of_a_table_gets_out_of_its_quotes)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	static const char *const parts[] = {"`", "`.`", "`", "#", ";"};
	for (int round = 0; round < 5000; round++) {
		_cleanup_strbuf_ struct strbuf name = {0};
		for (unsigned int n = below(10); n; n--)
			strbuf_add(&name, parts[below(countof(parts))]);
		hot_indexes_add(&hot, name.text, name.text, name.text, 1, 1);
	}
	assert_true(hot.count > 100);
	for (size_t i = 0; i < hot.count; i++) {
		const struct index_key key = {.columns = {{hot.items[i].name, .nullable = true, .members = i % 3}}, .count = 1};
		_cleanup_free_ char *statement = chunk_statement(&hot.items[i], &key, 3, 1);
		bool quoted = false;
		for (const char *at = statement; *at; at++) {
			quoted ^= *at == '`';
			assert_true(quoted || !strchr(";#", *at));
		}
		assert_false(quoted);
	}
}

TEST(certificates_take_names_and_addresses_only)
{
	assert_true(certificate_names_valid("db.example.com., *.shop.example.com  fd00::5,10.0.0.5"));
	static const char *const wrong[] = {"db:3306", "mysql://db", "a..b", "*", "*.", ".a", "a\nb", "a'b"};
	for (size_t i = 0; i < countof(wrong); i++)
		assert_false(certificate_names_valid(wrong[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_datagram_reads_as_it_was_written),
	    cmocka_unit_test(a_damaged_datagram_yields_nothing_but_a_bare_syn_to_the_servers_port),
	    cmocka_unit_test(a_list_is_bounded_and_keeps_the_syn_of_a_duplicate),
	    cmocka_unit_test(the_indexes_that_are_read_share_the_buffer_pool),
	    cmocka_unit_test(old_reads_fade),
	    cmocka_unit_test(any_history_gives_shares_that_fit),
	    cmocka_unit_test(a_few_missing_pages_make_no_replica_cold),
	    cmocka_unit_test(a_chunk_goes_on_from_the_last_key),
	    cmocka_unit_test(no_name_of_a_table_gets_out_of_its_quotes),
	    cmocka_unit_test(certificates_take_names_and_addresses_only),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
