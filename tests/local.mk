EXTRA_DIST += \
	tests/README.md \
	tests/deletions \
	tests/deletions.md \
	tests/statements \
	tests/fuzz/fuzz.h \
	tests/fuzz/seeds \
	tests/golden \
	tests/layers \
	tests/manual \
	tests/order.sh \
	tests/released \
	tests/unit/lettered_cluster.h \
	tests/unit/limited \
	tests/unit/monitors.h \
	tests/unit/network.h \
	tests/unit/ocf_names.h \
	tests/unit/privileges.h \
	tests/unit/unit.h

# --- Tests: no server is needed. What needs root is skipped without it (tests/unit/privileges.h) ---
UNIT_TESTS = \
	tests/unit/test_address \
	tests/unit/test_adopt \
	tests/unit/test_archive \
	tests/unit/test_archive_words \
	tests/unit/test_archiver \
	tests/unit/test_backup \
	tests/unit/test_base \
	tests/unit/test_binlog \
	tests/unit/test_channel \
	tests/unit/test_cib \
	tests/unit/test_cluster \
	tests/unit/test_compare_results \
	tests/unit/test_compare_rows \
	tests/unit/test_objects \
	tests/unit/test_config \
	tests/unit/test_credentials \
	tests/unit/test_datadir \
	tests/unit/test_environment \
	tests/unit/test_decisions \
	tests/unit/test_dialect \
	tests/unit/test_disk \
	tests/unit/test_distance \
	tests/unit/test_enumerate \
	tests/unit/test_enumerate_writes \
	tests/unit/test_evidence \
	tests/unit/test_server_error \
	tests/unit/test_tls_offer \
	tests/unit/test_explain \
	tests/unit/test_facts \
	tests/unit/test_failing \
	tests/unit/test_fetch \
	tests/unit/test_files \
	tests/unit/test_golden \
	tests/unit/test_gtid \
	tests/unit/test_health \
	tests/unit/test_history \
	tests/unit/test_hold \
	tests/unit/test_hook \
	tests/unit/test_index_text \
	tests/unit/test_instances \
	tests/unit/test_lag \
	tests/unit/test_log \
	tests/unit/test_metadata \
	tests/unit/test_options \
	tests/unit/test_origins \
	tests/unit/test_pages \
	tests/unit/test_overview \
	tests/unit/test_survivors \
	tests/unit/test_guard \
	tests/unit/test_progress \
	tests/unit/test_clients \
	tests/unit/test_identity \
	tests/unit/test_events \
	tests/unit/test_silent \
	tests/unit/test_plugin \
	tests/unit/test_pace \
	tests/unit/test_proc \
	tests/unit/test_publish \
	tests/unit/test_quorum \
	tests/unit/test_record \
	tests/unit/test_redact \
	tests/unit/test_relay \
	tests/unit/test_join \
	tests/unit/test_replay \
	tests/unit/test_voters \
	tests/unit/test_amnesia \
	tests/unit/test_markers \
	tests/unit/test_restore \
	tests/unit/test_row_text \
	tests/unit/test_rules \
	tests/unit/test_safety \
	tests/unit/test_troubles \
	tests/unit/test_scene \
	tests/unit/test_readiness \
	tests/unit/test_settings \
	tests/unit/test_setup \
	tests/unit/test_simulation \
	tests/unit/test_standing \
	tests/unit/test_sql \
	tests/unit/test_sql_login \
	tests/unit/test_sql_tls \
	tests/unit/test_system \
	tests/unit/test_tell

# A parser's harness: in FUZZ_TESTS it runs over its seeds, in FUZZERS it looks for new ones (tests/fuzz/fuzz.h).
FUZZ_TESTS = \
	tests/fuzz/replay_binlog \
	tests/fuzz/replay_config \
	tests/fuzz/replay_credentials \
	tests/fuzz/replay_facts \
	tests/fuzz/replay_fields \
	tests/fuzz/replay_gtid \
	tests/fuzz/replay_health \
	tests/fuzz/replay_options \
	tests/fuzz/replay_record \
	tests/fuzz/replay_version
tests_fuzz_replay_binlog_SOURCES = tests/fuzz/fuzz_binlog.c tests/fuzz/replay.c
tests_fuzz_replay_config_SOURCES = tests/fuzz/fuzz_config.c tests/fuzz/replay.c
tests_fuzz_replay_credentials_SOURCES = tests/fuzz/fuzz_credentials.c tests/fuzz/replay.c
tests_fuzz_replay_facts_SOURCES = tests/fuzz/fuzz_facts.c tests/fuzz/replay.c
tests_fuzz_replay_fields_SOURCES = tests/fuzz/fuzz_fields.c tests/fuzz/replay.c
tests_fuzz_replay_gtid_SOURCES = tests/fuzz/fuzz_gtid.c tests/fuzz/replay.c
tests_fuzz_replay_health_SOURCES = tests/fuzz/fuzz_health.c src/health/health.c src/health/health.h tests/fuzz/replay.c
tests_fuzz_replay_options_SOURCES = tests/fuzz/fuzz_options.c tests/fuzz/replay.c
tests_fuzz_replay_record_SOURCES = tests/fuzz/fuzz_record.c tests/fuzz/replay.c
tests_fuzz_replay_version_SOURCES = tests/fuzz/fuzz_version.c tests/fuzz/replay.c
if FUZZERS
noinst_PROGRAMS += \
	tests/fuzz/fuzz_binlog \
	tests/fuzz/fuzz_config \
	tests/fuzz/fuzz_credentials \
	tests/fuzz/fuzz_facts \
	tests/fuzz/fuzz_fields \
	tests/fuzz/fuzz_gtid \
	tests/fuzz/fuzz_health \
	tests/fuzz/fuzz_options \
	tests/fuzz/fuzz_record \
	tests/fuzz/fuzz_version
tests_fuzz_fuzz_binlog_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_config_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_credentials_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_facts_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_fields_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_gtid_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_health_SOURCES = tests/fuzz/fuzz_health.c src/health/health.c
tests_fuzz_fuzz_health_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_options_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_record_LDFLAGS = $(LDFLAGS_FUZZER)
tests_fuzz_fuzz_version_LDFLAGS = $(LDFLAGS_FUZZER)
LDFLAGS_FUZZER = $(AM_LDFLAGS) -fsanitize=fuzzer
endif

# Programs without flags of their own share their objects.
tests/unit/%.o: AM_CPPFLAGS += $(XML_CFLAGS)

# The pure core is tested with nothing beside it.
CORE_LDADD = libcore.a libbase.a $(ZLIB_LIBS) $(CMOCKA_LIBS)
tests_unit_test_address_LDADD = $(CORE_LDADD)
tests_unit_test_adopt_LDADD = $(CORE_LDADD)
tests_unit_test_archive_words_SOURCES = src/cli/term/moment.c tests/unit/test_archive_words.c
tests_unit_test_archive_words_LDADD = $(CORE_LDADD)
tests_unit_test_archiver_LDADD = $(CORE_LDADD)
tests_unit_test_binlog_LDADD = $(CORE_LDADD)
tests_unit_test_compare_rows_LDADD = $(CORE_LDADD)
tests_unit_test_objects_LDADD = $(CORE_LDADD)
tests_unit_test_config_LDADD = $(CORE_LDADD)
tests_unit_test_credentials_LDADD = $(CORE_LDADD)
tests_unit_test_dialect_LDADD = $(CORE_LDADD)
ENUMERATE_SOURCES = tests/unit/laws.c tests/unit/world.c tests/unit/world.h
tests_unit_test_enumerate_SOURCES = tests/unit/test_enumerate.c $(ENUMERATE_SOURCES)
tests_unit_test_enumerate_LDADD = $(CORE_LDADD)
tests_unit_test_enumerate_writes_SOURCES = tests/unit/test_enumerate_writes.c $(ENUMERATE_SOURCES)
tests_unit_test_enumerate_writes_LDADD = $(CORE_LDADD)
tests_unit_test_evidence_LDADD = $(CORE_LDADD)
tests_unit_test_server_error_LDADD = $(CORE_LDADD)
tests_unit_test_tls_offer_LDADD = $(CORE_LDADD)
tests_unit_test_explain_SOURCES = src/cli/term/fold.c src/cli/term/fold.h src/cli/commands/explain_words.c tests/unit/test_explain.c
tests_unit_test_explain_LDADD = $(CORE_LDADD)
tests_unit_test_facts_LDADD = $(CORE_LDADD)
tests_unit_test_fetch_CPPFLAGS = $(AM_CPPFLAGS) -DCHANNEL_PROGRAM='"$(abs_builddir)/src/channel/channel"'
tests_unit_test_golden_LDADD = $(CORE_LDADD)
tests_unit_test_standing_LDADD = $(CORE_LDADD)
tests_unit_test_health_SOURCES = src/health/health.c src/health/health.h tests/unit/test_health.c
tests_unit_test_health_CPPFLAGS = $(AM_CPPFLAGS) -DHEALTH_PROGRAM='"$(abs_builddir)/src/health/health"'
tests_unit_test_health_LDADD = $(CORE_LDADD)
tests_unit_test_history_LDADD = $(CORE_LDADD)
tests_unit_test_watch_LDADD = $(CORE_LDADD)
tests_unit_test_lag_SOURCES = src/cli/metrics/lag.c tests/unit/test_lag.c
tests_unit_test_lag_LDADD = $(CORE_LDADD)
tests_unit_test_options_LDADD = $(CORE_LDADD)
tests_unit_test_decisions_LDADD = libsystole.a $(CORE_LDADD) $(XML_LIBS)
# The commands run against fake_cluster.c, which takes the place of these functions.
FAKED = cluster_quorum proc_help cluster_begin cluster_cib cluster_attr_query cluster_node_local cluster_nodes_query cluster_clone cluster_group_claim \
	sql_load servers_ask server_open file_read file_read_secret path_exists clock_now_ms clock_left_ms clock_pause_ms getaddrinfo prompt_confirm \
	other_site_ask other_site_gather knock host_addresses_add corosync_quorum_status corosync_is_unsettled survivors_print context_find_dialect restoring_open archive_open \
	provision_check
if HAVE_SMARTCOLS
UNIT_TESTS += tests/unit/test_command_line tests/unit/test_commands tests/unit/test_kinds
UNIT_TESTS += tests/unit/test_maintenance tests/unit/test_node_view tests/unit/test_series tests/unit/test_site
UNIT_TESTS += tests/unit/test_json tests/unit/test_virtual_ip
UNIT_TESTS += tests/unit/test_watch
endif
tests_unit_test_commands_SOURCES = tests/unit/fake_adoption.c tests/unit/fake_cluster.c tests/unit/fake_cluster.h tests/unit/fake_comparison.c tests/unit/test_commands.c
tests_unit_test_commands_LDFLAGS = $(AM_LDFLAGS) $(FAKED:%=-Wl,--wrap=%)
tests_unit_test_commands_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
FAKED += survey_take compare_options outside_observe outside_wait
FAKED += attribute_query attribute_read attribute_set cluster_attr_give note_set_durably reads_counter_open reads_counter_close
FAKED += objects_compare
FAKED += page_request_begin comparison_open comparison_close comparison_restrict comparison_leave_out comparison_hurry comparison_step
tests_unit_test_kinds_SOURCES = tests/unit/fake_adoption.c tests/unit/fake_cluster.c tests/unit/fake_cluster.h tests/unit/fake_comparison.c tests/unit/test_kinds.c
tests_unit_test_kinds_LDFLAGS = $(tests_unit_test_commands_LDFLAGS)
tests_unit_test_kinds_LDADD = $(tests_unit_test_commands_LDADD)
tests_unit_test_maintenance_SOURCES = tests/unit/fake_adoption.c tests/unit/fake_cluster.c tests/unit/fake_cluster.h tests/unit/fake_comparison.c tests/unit/test_maintenance.c
tests_unit_test_maintenance_LDFLAGS = $(tests_unit_test_commands_LDFLAGS)
tests_unit_test_maintenance_LDADD = $(tests_unit_test_commands_LDADD)
tests_unit_test_command_line_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_node_view_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_json_CPPFLAGS = $(AM_CPPFLAGS) $(JANSSON_CFLAGS)
tests_unit_test_json_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_series_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_site_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_virtual_ip_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_guard_LDADD = $(CORE_LDADD)
tests_unit_test_progress_LDADD = $(CORE_LDADD)
tests_unit_test_clients_LDADD = $(CORE_LDADD)
tests_unit_test_identity_LDADD = $(CORE_LDADD)
tests_unit_test_events_LDADD = $(CORE_LDADD)
tests_unit_test_plugin_SOURCES = $(systole_kill_la_SOURCES) tests/unit/test_plugin.c
tests_unit_test_plugin_LDADD = $(CORE_LDADD)
tests_unit_test_silent_SOURCES = src/plugin/statement.c tests/unit/test_silent.c
tests_unit_test_silent_LDADD = $(CORE_LDADD)
tests_unit_test_survivors_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_overview_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_pace_LDADD = $(CORE_LDADD)
tests_unit_test_record_LDADD = $(CORE_LDADD)
tests_unit_test_redact_LDADD = libsystole.a $(CORE_LDADD) $(XML_LIBS)
tests_unit_test_voters_LDADD = $(CORE_LDADD)
tests_unit_test_amnesia_LDADD = $(CORE_LDADD)
tests_unit_test_compare_results_LDADD = $(CORE_LDADD)
tests_unit_test_markers_LDADD = $(CORE_LDADD)
tests_unit_test_hook_CPPFLAGS = $(libsystole_a_CPPFLAGS) $(CMOCKA_CFLAGS)
tests_unit_test_hook_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_readiness_CPPFLAGS = $(libsystole_a_CPPFLAGS) $(CMOCKA_CFLAGS)
tests_unit_test_readiness_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_settings_SOURCES = src/cli/query/settings.c tests/unit/test_settings.c
tests_unit_test_settings_LDADD = $(CORE_LDADD)
tests_unit_test_setup_LDADD = $(CORE_LDADD)
tests_unit_test_restore_SOURCES = src/run/backup/backup.c tests/unit/test_restore.c
tests_unit_test_restore_CPPFLAGS = $(AM_CPPFLAGS) -DCHANNEL_PROGRAM='"$(abs_builddir)/src/channel/channel"'
tests_unit_test_rules_LDADD = libsystole.a $(CORE_LDADD) $(XML_LIBS)
tests_unit_test_safety_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_troubles_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_simulation_SOURCES = \
	tests/unit/simulation.c \
	tests/unit/simulation.h \
	tests/unit/simulation_agent.c \
	tests/unit/simulation_amnesia.c \
	tests/unit/simulation_answers.c \
	tests/unit/simulation_cluster.c \
	tests/unit/simulation_dispute.c \
	tests/unit/simulation_faults.c \
	tests/unit/simulation_force.c \
	tests/unit/simulation_guard.c \
	tests/unit/simulation_judge.c \
	tests/unit/simulation_majority.c \
	tests/unit/simulation_mariadb.c \
	tests/unit/simulation_screens.c \
	tests/unit/simulation_server.c \
	tests/unit/simulation_site.c \
	tests/unit/simulation_standing.c \
	tests/unit/simulation_witness.c \
	tests/unit/test_simulation.c
tests_unit_test_simulation_LDADD = $(CLI_LIBS) $(CMOCKA_LIBS)
tests_unit_test_instances_SOURCES = src/io/cluster/cluster_instances.c src/io/hazards/cluster_xpath.c tests/unit/test_instances.c
tests_unit_test_instances_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_instances_LDADD = $(LDADD) $(XML_LIBS)
tests_unit_test_log_SOURCES = src/io/log/log_qb.c tests/unit/test_log.c
tests_unit_test_log_CPPFLAGS = $(AM_CPPFLAGS) $(QB_CFLAGS)
tests_unit_test_log_LDADD = $(LDADD) $(QB_LIBS)
tests_unit_test_metadata_SOURCES = $(ABOUT_SOURCES) tests/unit/test_metadata.c
tests_unit_test_metadata_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_metadata_LDADD = $(LDADD) $(XML_LIBS)
tests_unit_test_cib_SOURCES = src/io/cluster/cluster_cib.c src/io/cluster/cluster_instances.c src/io/hazards/cluster_xpath.c src/io/cluster/cluster_values.c tests/unit/test_cib.c
tests_unit_test_cib_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_test_cib_LDADD = libbase.a $(XML_LIBS) $(CMOCKA_LIBS)
tests_unit_test_quorum_SOURCES = $(ATTRD_SOURCES) src/core/health/totem.c src/core/setup/nodelist.c src/io/cluster/cluster_cib.c src/io/cluster/cluster_cmap.c src/io/hazards/cluster_hazards.c src/io/cluster/cluster_instances.c src/io/hazards/cluster_xpath.c src/io/hazards/cluster_references.c src/io/hazards/cluster_settings.c src/io/cluster/cluster_values.c tests/unit/test_quorum.c
tests_unit_test_quorum_CPPFLAGS = $(AM_CPPFLAGS) $(CLUSTER_CFLAGS)
tests_unit_test_sql_SOURCES = $(SQL_SOURCES) tests/unit/test_sql.c
tests_unit_test_sql_CPPFLAGS = $(AM_CPPFLAGS) $(CLIENT_CFLAGS)
tests_unit_test_sql_LDADD = $(LDADD) $(CLIENT_LIBS)
tests_unit_test_sql_login_SOURCES = $(SQL_SOURCES) tests/unit/test_sql_login.c
tests_unit_test_sql_login_CPPFLAGS = $(tests_unit_test_sql_CPPFLAGS)
tests_unit_test_sql_login_LDADD = $(tests_unit_test_sql_LDADD)
tests_unit_test_sql_tls_SOURCES = $(SQL_SOURCES) tests/unit/test_sql_tls.c
tests_unit_test_sql_tls_CPPFLAGS = $(tests_unit_test_sql_CPPFLAGS) $(GNUTLS_CFLAGS)
tests_unit_test_sql_tls_LDADD = $(tests_unit_test_sql_LDADD) $(GNUTLS_LIBS)
tests_unit_test_quorum_LDADD = libbase.a $(CLUSTER_LIBS) $(CMOCKA_LIBS)

# tests/cluster/differences builds this program, and runs it in a node.
EXTRA_PROGRAMS = tests/unit/compare_engine

LDADD = librun.a libio.a libcore.a libbase.a $(MNL_LIBS) $(ZLIB_LIBS) $(ZSTD_LIBS) $(CMOCKA_LIBS)
if HAVE_CMOCKA
check_PROGRAMS = $(UNIT_TESTS) $(FUZZ_TESTS)
TESTS = $(check_PROGRAMS) tests/deletions tests/layers tests/manual tests/statements
else
check-local:
	@echo "make check needs cmocka (libcmocka-dev), which configure did not find." >&2; exit 1
endif

# The enumerations and the simulation take minutes, above all with sanitizers. "make check-quick" leaves them out.
SLOW_TESTS = tests/unit/test_enumerate tests/unit/test_enumerate_writes tests/unit/test_simulation
QUICK_TESTS = $(filter-out $(SLOW_TESTS),$(UNIT_TESTS)) $(FUZZ_TESTS) tests/deletions tests/layers tests/manual tests/statements
check-quick:
	$(MAKE) $(AM_MAKEFLAGS) check TESTS='$$(QUICK_TESTS)'
.PHONY: check-quick

# A program that has not ended after so many seconds has failed. On a very slow machine: make check QUICK_LIMIT_S=1000
QUICK_LIMIT_S = 300
SLOW_LIMIT_S = 3600
LOG_COMPILER = $(SHELL) $(top_srcdir)/tests/unit/limited $(if $(filter $(SLOW_TESTS),$(@:.log=)),$(SLOW_LIMIT_S),$(QUICK_LIMIT_S))

# Each test program says what it tried in TAP, so the totals of "make check" count single tests.
LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
AM_TESTS_ENVIRONMENT = CMOCKA_MESSAGE_OUTPUT=TAP; AWK='$(AWK)'; CC='$(CC)'; NM='$(NM)'; export CMOCKA_MESSAGE_OUTPUT AWK CC NM;
