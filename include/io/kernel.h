/* kernel.h - the system calls that are newer than Linux 4.18 and glibc 2.28, the oldest that Systole runs on. It allocates nothing, so all of it
 * may be called between fork and exec. */
#pragma once

#include <sys/types.h>

/* Closes the descriptors from first to last, on every kernel. False: some may still be open. */
bool kernel_close_range(int first, int last);

/* As their manual pages have them. -1 with ENOSYS before Linux 5.3, 5.1 and 5.6: each caller has another way, or does without. */
int kernel_pidfd_open(pid_t pid);
int kernel_pidfd_signal(int pidfd, int signal);
int kernel_pidfd_getfd(int pidfd, int fd);

/* Tells whether the processor has instructions for CRC-32C. */
bool kernel_has_crc32c(void);
