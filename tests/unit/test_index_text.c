/* Which indexes of a printed definition a dump may build afterwards. tests/cluster/copies has real servers judge the result. */
#include "core/backup/index_text.h"
#include "unit.h"

#define BEGIN "CREATE TABLE `t` (\n  `id` int(11) NOT NULL,\n  `a` int(11) DEFAULT NULL,\n"
#define KEYED BEGIN "  PRIMARY KEY (`id`),\n"
#define END "\n) ENGINE=InnoDB DEFAULT CHARSET=latin1"

/* expected: each index as NAME=CLAUSE and a semicolon, or NULL for a definition that is not understood. */
static void assert_indexes(const char *definition, const char *expected)
{
	_cleanup_(plain_table_clear) struct plain_table table = {0};
	_cleanup_strbuf_ struct strbuf found = {0};
	if (plain_table_parse(definition, &table))
		strbuf_add(&found, "");
	for (size_t i = 0; i < table.index_count; i++)
		strbuf_addf(&found, "%s=%s;", table.indexes[i].name, table.indexes[i].clause);
	if (!str_equal(found.text, expected))
		fail_msg("%s has %s", definition, found.text ? found.text : "what is not understood");
}

TEST(indexes_are_read_whole_and_in_their_order)
{
	assert_indexes(KEYED "  UNIQUE KEY `u` (`a`),\n  KEY `b` (`a`(5) DESC,`id`) USING BTREE COMMENT 'it''s \\\\',\n"
			     "  CONSTRAINT `f` FOREIGN KEY (`a`) REFERENCES `p` (`id`)" END "\n PARTITION BY HASH (`id`)\nPARTITIONS 7",
		       "`u`=UNIQUE KEY `u` (`a`);`b`=KEY `b` (`a`(5) DESC,`id`) USING BTREE COMMENT 'it''s \\\\';");
	assert_indexes(BEGIN "  PRIMARY KEY (`id`)" END, "");
}

TEST(a_unique_index_stays_where_it_may_order_the_rows)
{
	assert_indexes(BEGIN "  UNIQUE KEY `u` (`id`),\n  KEY `b` (`a`)" END, "`b`=KEY `b` (`a`);");
}

TEST(no_name_or_comment_passes_for_a_keyword)
{
	assert_indexes(BEGIN "  `x\n  KEY ``q`` (``a``),` int COMMENT 'it\\'s GENERATED ALWAYS AS',\n  KEY `,``z'` (`a`)" END
			     " COMMENT='WITH SYSTEM VERSIONING'",
		       "`,``z'`=KEY `,``z'` (`a`);");
	assert_indexes(KEYED "  KEY `b` (`a`)\n) ENGINE=Aria COMMENT='ENGINE=InnoDB '", nullptr);
}

TEST(a_table_with_anything_else_is_not_understood)
{
	static const char *const lines[] = {
	    "FULLTEXT KEY `w` (`a`)",
	    "SPATIAL KEY `w` (`a`)",
	    "VECTOR KEY `w` (`a`)",
	    "UNIQUE KEY `w` (`a`) USING HASH",
	    "UNIQUE KEY `w` (`a`,`p` WITHOUT OVERLAPS)",
	    "KEY `w` (`a`) IGNORED",
	    "KEY `w` (`a`) /*!80000 INVISIBLE */",
	    "KEY `w` (`a`) KEY_BLOCK_SIZE=4",
	    "KEY `w` (((`a` + 1)))",
	    "KEY w (a)",
	    "PERIOD FOR `p` (`s`, `e`)",
	    "`g` int(11) GENERATED ALWAYS AS (`a` * 2) VIRTUAL",
	};
	for (size_t i = 0; i < countof(lines); i++) {
		_cleanup_free_ char *definition = str_printf(KEYED "  KEY `b` (`a`),\n  %s" END, lines[i]);
		assert_indexes(definition, nullptr);
	}
	assert_indexes(KEYED "  KEY `b` (`a`)" END " WITH SYSTEM VERSIONING", nullptr);
}

TEST(a_definition_that_is_cut_short_is_not_understood)
{
	static const char whole[] = KEYED "  KEY `b` (`a`(5)) COMMENT 'a\\'b'\n) ENGINE=InnoDB ";
	for (size_t length = 0; length < strlen(whole); length++) {
		_cleanup_free_ char *part = str_ndup(whole, length);
		assert_indexes(part, nullptr);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(indexes_are_read_whole_and_in_their_order),
	    cmocka_unit_test(a_unique_index_stays_where_it_may_order_the_rows),
	    cmocka_unit_test(no_name_or_comment_passes_for_a_keyword),
	    cmocka_unit_test(a_table_with_anything_else_is_not_understood),
	    cmocka_unit_test(a_definition_that_is_cut_short_is_not_understood),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
