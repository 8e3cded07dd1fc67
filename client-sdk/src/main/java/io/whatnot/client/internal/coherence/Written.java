package io.whatnot.client.internal.coherence;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.whatnot.client.Compare;
import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The keys of a write: what it locks, and how it tells readers of them. */
sealed interface Written {
    Target[] targets(Place place);

    /** Does what is possible before the grant. Returns the step that notes the keys under the lease. */
    Function<LeaseContext, CompletableFuture<?>> prepare(Place place);

    /** Makes each reader drop the whole stripes of these notes. It needs no room in the cluster. */
    private static CompletableFuture<Void> deleteNotes(Place place, String path) {
        return place.namespace()
                .transact()
                .when(Compare.exists(path))
                .then(Op.deleteRecursive(path))
                .commitAsync()
                .thenApply(done -> null);
    }

    /** All keys of the cache. */
    record AllKeys() implements Written {
        @Override
        public Target[] targets(Place place) {
            return new Target[] {Target.prefix(place.stripes())};
        }

        @Override
        public Function<LeaseContext, CompletableFuture<?>> prepare(Place place) {
            return lease -> deleteNotes(place, place.allNotes());
        }
    }

    /** Adds the keys to the notes of their stripes. */
    final class Keys implements Written {
        private final List<KeyHash> keys;
        private final SortedMap<Integer, List<Integer>> bitsByStripe;
        private final LongSupplier random;

        Keys(Collection<KeyHash> keys, LongSupplier random) {
            this.keys = List.copyOf(keys);
            this.bitsByStripe = keys.stream()
                    .distinct()
                    .collect(groupingBy(KeyHash::stripe, TreeMap::new, mapping(KeyHash::bits, toList())));
            this.random = random;
        }

        List<KeyHash> keys() {
            return keys;
        }

        @Override
        public Target[] targets(Place place) {
            return bitsByStripe.size() > LeaseCommand.TARGETS_MAX
                    ? new AllKeys().targets(place)
                    : bitsByStripe.keySet().stream()
                            .map(stripe -> Target.element(place.stripe(stripe)))
                            .toArray(Target[]::new);
        }

        /** Reads the notes while the readers are recalled. That read may be old, so the put has a condition. */
        @Override
        public Function<LeaseContext, CompletableFuture<?>> prepare(Place place) {
            List<Function<LeaseContext, CompletableFuture<?>>> steps = new ArrayList<>();
            bitsByStripe.keySet().forEach(stripe -> {
                CompletableFuture<Optional<ElementView>> early = place.namespace()
                        .getAsync(place.notes(stripe), Consistency.SESSION)
                        .exceptionally(failure -> Optional.empty());
                steps.add(lease -> early.thenCompose(found -> note(place, stripe, found.orElse(null), lease)));
            });
            return lease -> CompletableFuture.allOf(
                    steps.stream().map(step -> step.apply(lease)).toArray(CompletableFuture<?>[]::new));
        }

        private CompletableFuture<Void> note(Place place, int stripe, @Nullable ElementView found, LeaseContext lease) {
            Notes before = found == null ? null : Notes.in(found);
            Notes after = before == null
                    ? Notes.beginning(random.getAsLong(), found == null ? 1 : found.version() + 1)
                    : before.with(Objects.requireNonNull(bitsByStripe.get(stripe)));
            Put ifUnchanged = found == null ? Put.with().ifAbsent() : Put.with().ifModRevision(found.modRevision());
            return place.namespace()
                    .putAsync(place.notes(stripe), after.value(), ifUnchanged)
                    .<Void>thenApply(put -> null)
                    .exceptionallyCompose(failure -> {
                        if (Write.hasCode(failure, ErrorCode.RESOURCE_EXHAUSTED)) {
                            return deleteNotes(place, place.notes(stripe));
                        }
                        if (!Write.hasCode(
                                failure,
                                ErrorCode.CONDITION_FAILED,
                                ErrorCode.ELEMENT_EXISTS,
                                ErrorCode.NO_SUCH_ELEMENT)) {
                            return CompletableFuture.failedFuture(failure);
                        }
                        lease.ensureHeld(Duration.ZERO); // other writers could keep this one busy for ever
                        return place.namespace()
                                .getAsync(place.notes(stripe), Consistency.LINEARIZABLE)
                                .thenCompose(latest -> note(place, stripe, latest.orElse(null), lease));
                    });
        }
    }
}
