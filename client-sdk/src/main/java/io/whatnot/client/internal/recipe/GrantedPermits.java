package io.whatnot.client.internal.recipe;

import io.whatnot.client.Compare;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The permits that the cluster has granted in the last period, counted in children of the element at the path. The
 * cluster deletes each child one period after it was put, so only the cluster's clock matters. Every grant also puts
 * the parent element, on the condition that it has not changed since the children were counted. The parent is temporary, so an idle limiter
 * leaves nothing behind.
 */
record GrantedPermits(IntPredicate mayHaveLevel, Namespace namespace, String path, int limit, Duration period) {
    /** A child collects permits up to about {@code limit / CHILDREN}, which keeps the number of children small. */
    private static final int CHILDREN = 50;

    /**
     * The result of counting the permits.
     *
     * @param free how many permits may be granted
     * @param version of the element, 0 if there is none
     * @param changed the revision of the element, whose versions begin anew after each pause
     * @param newest the child that was put last
     */
    record Count(long free, long version, Revision changed, Optional<ElementView> newest) {}

    /** Identifies a limit within a client. */
    record Key(String namespace, String path, int limit, Duration period) {}

    Key key() {
        return new Key(namespace.name(), path, limit, period);
    }

    Count count() throws InterruptedException {
        Optional<ElementView> element = namespace.get(path);
        element.ifPresent(this::check);
        List<ElementView> children = namespace.children(path);
        return new Count(
                limit - children.stream().mapToLong(this::permits).sum(),
                element.map(ElementView::version).orElse(0L),
                element.map(ElementView::modRevision).orElse(Revision.NONE),
                children.stream().max(Comparator.comparing(ElementView::modRevision)));
    }

    /** Limiters of release 0.7 have stored their limit there. */
    private void check(ElementView element) {
        if (!element.value().equals(Value.NONE) && !element.value().text().matches("\\d+ in .*")) {
            throw isNone(element);
        }
    }

    private long permits(ElementView child) {
        try {
            return Integer.parseUnsignedInt(child.value().text());
        } catch (NumberFormatException e) {
            throw isNone(child);
        }
    }

    private IllegalStateException isNone(ElementView element) {
        return new IllegalStateException(
                "the path " + path + " can't be used for a rate limiter, because the element at " + element.path()
                        + " belongs to something else; use another path");
    }

    /**
     * Grants permits.
     *
     * @param lease names the lease under which they are granted, if there is one
     * @return false if other permits were granted since the count, or another client has its turn
     */
    boolean grant(int permits, Count count, Put lease) throws InterruptedException {
        Optional<ElementView> open = count.newest.filter(
                child -> permits(child) < limit / CHILDREN && child.ttlMillis() == period.toMillis());
        String child = open.map(element -> element.path().toString()).orElse(path + "/" + (count.version + 1));
        long sum = permits + open.map(this::permits).orElse(0L);
        Put how = mayHaveLevel.test(FeatureLevel.SIXTEENTH) ? lease.temporaryParents() : lease;
        try {
            return namespace
                    .transact()
                    .when(Compare.modRevision(path, count.changed))
                    .then(Op.put(child, Value.of(Long.toString(sum)), how.ttl(period)), Op.put(path, Value.NONE, how))
                    .commit()
                    .succeeded();
        } catch (WhatnotException e) {
            boolean hasLostLevel = how.hasTemporaryParents() && !mayHaveLevel.test(FeatureLevel.SIXTEENTH);
            if (!isConflict(e) && !(e.code() == ErrorCode.UNSUPPORTED && hasLostLevel)) {
                throw e;
            }
            return false;
        }
    }

    /** Whether a later attempt may still get the permits. */
    static boolean isConflict(WhatnotException e) {
        return switch (e.code()) {
            case LOCKED, LOCK_TIMEOUT, LEASE_LOST, STALE_TOKEN, SESSION_EXPIRED -> true;
            default -> false;
        };
    }
}
