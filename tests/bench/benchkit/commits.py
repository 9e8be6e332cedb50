"""Measures the rate of commits through the virtual IP."""
import time

WARM_UP_S = 1.0
NO_PAUSE_MS = 0.1


def commits_per_second(lab, writers, seconds):
    with lab.start_writers(writers=writers, period_ms=NO_PAUSE_MS) as application:
        first = application.wait_for_ack(timeout=60) + WARM_UP_S
        time.sleep(max(0.0, first + seconds - time.monotonic()))
        log = application.stop()
    return len(log.times(after=first, until=first + seconds)) / seconds
