/* Lists of connections, their datagrams and packets, and what is read to warm a replica. */
#include "core/cache/hot_index.h"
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

TEST(partitions_are_merged_and_indexes_fit_the_buffer_pool)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	hot_indexes_add(&hot, "`shop`.`a-``b` /* Partition `p0` */", "PRIMARY", 600);
	hot_indexes_add(&hot, "`shop`.`a-``b` /* Partition `p1` */", "PRIMARY", 300);
	hot_indexes_add(&hot, "`shop`.`c`", "k", 100);
	hot_indexes_add(&hot, "`mysql`.`gtid_slave_pos`", "PRIMARY", 50);
	hot_indexes_add(&hot, "`SYS_TABLES`", "CLUST_IND", 50);
	hot_indexes_fit(&hot, 500);
	assert_int_equal(hot.count, 2);
	assert_string_equal(hot.items[1].table, "a-`b");
	assert_int_equal(hot.items[1].pages, 396);
	assert_int_equal(hot.pages, 440);
	const struct index_key key = {{"x", "y"}, {false, true}, {true, false}, 2};
	_cleanup_free_ char *statement = chunk_statement(&hot.items[1], &key, 2, 70);
	assert_string_equal(strstr(statement, "*/"), "*/ 2, `x`, `y` FROM `shop`.`a-``b` FORCE INDEX (`PRIMARY`) WHERE (`x` < @odd0 OR `x` "
						     "IS NULL AND @odd0 IS NOT NULL) OR `x` <=> @odd0 AND "
						     "(`y` > @odd1) ORDER BY `x` DESC, `y` LIMIT 70, 1 INTO @reached, @even0, @even1");
}

TEST(no_name_of_a_table_gets_out_of_its_quotes)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	static const char *const parts[] = {"`", "`.`", "`", "#", ";"};
	for (int round = 0; round < 5000; round++) {
		_cleanup_strbuf_ struct strbuf name = {0};
		for (unsigned int n = below(10); n; n--)
			strbuf_add(&name, parts[below(ARRAY_LENGTH(parts))]);
		hot_indexes_add(&hot, name.text, name.text, 1);
	}
	assert_true(hot.count > 100);
	for (size_t i = 0; i < hot.count; i++) {
		const struct index_key key = {.columns = {hot.items[i].name}, .count = 1};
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
	for (size_t i = 0; i < ARRAY_LENGTH(wrong); i++)
		assert_false(certificate_names_valid(wrong[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_datagram_reads_as_it_was_written),
	    cmocka_unit_test(a_damaged_datagram_yields_nothing_but_a_bare_syn_to_the_servers_port),
	    cmocka_unit_test(a_list_is_bounded_and_keeps_the_syn_of_a_duplicate),
	    cmocka_unit_test(partitions_are_merged_and_indexes_fit_the_buffer_pool),
	    cmocka_unit_test(no_name_of_a_table_gets_out_of_its_quotes),
	    cmocka_unit_test(certificates_take_names_and_addresses_only),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
