package io.whatnot.node.members.elastic.base;

import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.platform.Platform;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This instance's promise to serve as a leader only for a fixed time after a renewal of the record was sent. Each write of
 * the record is a renewal, also one by an earlier leader, unless {@code LostWrites} forbids it. {@code TakeoverRules} are the side of those who rely on the promise.
 */
public final class Fence {
    private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

    private static final long OVERDUE_MILLIS = 1_500;

    private final Loop loop;
    private final long millis;
    private final long renewalMillis;
    private volatile long renewedAt;
    private volatile String obstacle = "";
    private long failedAt;
    private volatile long rivalUntil;

    public Fence(Loop loop, Platform platform, boolean hasRecord) {
        this.loop = loop;
        this.millis = platform.fencedAfter()
                .map(FenceTime::checked)
                .map(Duration::toMillis)
                .orElse(0L);
        this.renewalMillis = FenceTime.renewalMillis(millis);
        this.renewedAt = loop.longAgo();
        this.rivalUntil = loop.longAgo();
        if (exists() && !hasRecord) {
            throw new IllegalArgumentException("a fence needs a record, but Peers.recordOf(...) is empty for "
                    + platform.service() + ". Implement recordOf, or remove fencedAfter");
        }
    }

    /** A time by one clock, as the longest that another can show for it. Each may be wrong by 1 %. */
    public static long withDrift(long millis) {
        return millis + millis / 32;
    }

    public boolean exists() {
        return millis != 0;
    }

    /** 0 if there is no fence. */
    public long millis() {
        return millis;
    }

    /** The time since the last successful renewal was sent. */
    public long ageMillis() {
        return loop.now() - renewedAt;
    }

    /** When it closes; negative if it has. For any thread. */
    public long leftMillis() {
        return millis - ageMillis();
    }

    public long renewalMillis() {
        return renewalMillis;
    }

    /** The renewals of one generation do not count for another. */
    void close() {
        renewedAt = loop.longAgo();
    }

    /** Whether a leader whose last renewal has this age is in trouble. */
    public boolean isOverdue(long leadersAgeMillis) {
        return exists() && leadersAgeMillis >= renewalMillis + OVERDUE_MILLIS;
    }

    /** A write that was sent at that time has succeeded. */
    public void renewed(long sentAt) {
        renewedAt = Math.max(renewedAt, sentAt);
        if (!obstacle.isEmpty() && renewedAt - failedAt >= 0) {
            obstacle = "";
            LOG.info("The cluster's record is written again.");
        }
    }

    /** The leader has named this age in its answer to a request that was sent at that time. */
    public void inherit(long askedAt, long ageMillis) {
        renewed(askedAt - withDrift(ageMillis));
    }

    /** The record is written, but the fence stays closed for this time, in which another generation may serve. */
    public void awaitsRival(long doubtMillis) {
        if (rivalUntil - loop.now() <= 0) {
            LOG.info(
                    "The cluster's record is back, but may have lost a takeover in a failover or a restore. The cluster goes on in {}.",
                    ReadableDuration.ofMillis(doubtMillis));
        }
        rivalUntil = loop.now() + doubtMillis;
    }

    public void failed(String why) {
        obstacle = why;
        failedAt = loop.now();
    }

    /** Why this instance must not serve as a leader now; empty if it may. For any thread. */
    public String whyClosed() {
        if (!exists() || ageMillis() < millis) {
            return "";
        }
        long doubtSeconds = (rivalUntil - loop.now() + 999) / 1_000;
        if (doubtSeconds > 0) {
            return "the cluster pauses for another " + doubtSeconds
                    + " s, because a failover or a restore may have lost the"
                    + " record of other instances that took over while it was cut off";
        }
        String why = obstacle;
        return "the cluster pauses until its leader can renew the cluster's record, which it must do every "
                + ReadableDuration.ofMillis(millis) + ": "
                + (why.isEmpty()
                        ? "its write has not finished yet. If this lasts, the database, the disk or the API is slow; give fenceAfter more time"
                        : why);
    }
}
