/* Copyright (c) 2026, lvs.cluster authors
 * SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Preloaded into all programs of one host in a namespace: its wall clock is 40 s ahead while /run/ahead exists. The kernel
 * has no wall clock for a namespace.
 */
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now)
{
	int failed = syscall(SYS_clock_gettime, clock, now);

	if (!failed && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) && !access("/run/ahead", F_OK))
		now->tv_sec += 40;
	return failed;
}

int gettimeofday(struct timeval *now, void *zone)
{
	struct timespec found;

	(void)zone;
	clock_gettime(CLOCK_REALTIME, &found);
	now->tv_sec = found.tv_sec;
	now->tv_usec = found.tv_nsec / 1000;
	return 0;
}

time_t time(time_t *now)
{
	struct timespec found;

	clock_gettime(CLOCK_REALTIME, &found);
	if (now)
		*now = found.tv_sec;
	return found.tv_sec;
}
