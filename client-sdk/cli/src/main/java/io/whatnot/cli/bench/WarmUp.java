package io.whatnot.cli.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The time before a measurement, until the rate no longer rises. A JVM that has just started gets faster for a minute or
 * more, as its code is compiled.
 *
 * @param seconds how long it lasted
 * @param steady whether the rate had stopped rising; false if the time was up before
 */
public record WarmUp(double seconds, boolean steady) {
    /** The rates of so many seconds are compared with those of as many before. */
    private static final int SECONDS_COMPARED = 4;

    /** A rate that rises by less than this part is taken as steady; rates of single seconds differ by more. */
    private static final double STEADY_RISE = 0.05;

    /** Waits until the loop's rate is steady, but not longer than that. */
    static WarmUp await(ClosedLoop loop, double secondsMax) throws InterruptedException {
        long begin = System.nanoTime();
        List<Long> rates = new ArrayList<>();
        loop.takeLatency();
        while (seconds(begin) + 1 <= secondsMax) {
            TimeUnit.SECONDS.sleep(1);
            rates.add(loop.takeLatency().getTotalCount());
            if (isSteady(rates)) {
                return new WarmUp(seconds(begin), true);
            }
        }
        TimeUnit.NANOSECONDS.sleep((long) (Math.max(0, secondsMax - seconds(begin)) * 1e9));
        return new WarmUp(seconds(begin), false);
    }

    /** Whether the rate has stopped rising, given the operations of each second until now. */
    static boolean isSteady(List<Long> rates) {
        int end = rates.size();
        if (end < 2 * SECONDS_COMPARED) {
            return false;
        }
        long before = sum(rates.subList(end - 2 * SECONDS_COMPARED, end - SECONDS_COMPARED));
        long now = sum(rates.subList(end - SECONDS_COMPARED, end));
        return before > 0 && now <= before * (1 + STEADY_RISE);
    }

    private static long sum(List<Long> rates) {
        return rates.stream().mapToLong(Long::longValue).sum();
    }

    private static double seconds(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }
}
