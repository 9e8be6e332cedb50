# SYSTOLE_ADD_FLAGS(VARIABLE, FLAGS...): appends to VARIABLE each flag that the compiler takes without a word.
AC_DEFUN([SYSTOLE_ADD_FLAGS], [
	m4_foreach_w([flag], [$2], [
		AC_MSG_CHECKING([whether $CC takes flag])
		systole_saved_cflags=$CFLAGS
		CFLAGS="$CFLAGS -Werror flag"
		AC_LINK_IFELSE([AC_LANG_PROGRAM([[#include <string.h>]], [[return (int)strlen("")]])],
			[AC_MSG_RESULT([yes]); $1="$$1 flag"], [AC_MSG_RESULT([no])])
		CFLAGS=$systole_saved_cflags
	])
])

# SYSTOLE_C23(VARIABLE): appends to VARIABLE the flag for C23, which is -std=gnu2x before GCC 14, or ends with an error.
AC_DEFUN([SYSTOLE_C23], [
	AC_MSG_CHECKING([for the flag with which $CC takes C23])
	systole_saved_cflags=$CFLAGS
	systole_c23=none
	for systole_flag in -std=gnu23 -std=gnu2x; do
		CFLAGS="$systole_saved_cflags $systole_flag"
		AC_COMPILE_IFELSE([AC_LANG_SOURCE([[[[nodiscard]] int zero(int) { int none[1] = {}; return none[0]; }]])],
			[systole_c23=$systole_flag; break])
	done
	CFLAGS=$systole_saved_cflags
	AC_MSG_RESULT([$systole_c23])
	AS_IF([test $systole_c23 = none], [AC_MSG_ERROR([$CC does not take C23: set CC to GCC 11 or newer. On RHEL 8, a gcc-toolset has one])])
	$1="$$1 $systole_c23"
])

# SYSTOLE_DEFINE_DIR(NAME, DIRECTORY, DESCRIPTION): a directory with its ${prefix} and so on resolved, as a string in config.h.
AC_DEFUN([SYSTOLE_DEFINE_DIR], [
	systole_saved_prefix=$prefix
	systole_saved_exec_prefix=$exec_prefix
	test "x$prefix" != xNONE || prefix=$ac_default_prefix
	test "x$exec_prefix" != xNONE || exec_prefix=$prefix
	eval "systole_dir=\"$2\""
	eval "systole_dir=\"$systole_dir\""
	prefix=$systole_saved_prefix
	exec_prefix=$systole_saved_exec_prefix
	AC_DEFINE_UNQUOTED([$1], ["$systole_dir"], [$3])
])
