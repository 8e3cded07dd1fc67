package io.whatnot.node.faults.elastic;

import io.whatnot.core.platform.Platform;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A platform that a test plays: a list of instances, proofs of death, and a record. It can be in trouble. */
final class PlayedPlatform {
    private static final int SLOW_MILLIS_MAX = 5_000;
    private static final int STALE_VERSIONS_MAX = 3;

    /** What may be wrong with a platform that still keeps its contract. */
    enum Trouble {
        DOWN,
        /** A request may be carried out after its caller has given up. */
        SLOW,
        /** The list stays as it was, and reads may return older versions. */
        STALE,
        /** Half of the requests are carried out, but fail. */
        LOST_ANSWERS
    }

    private record Spell(Trouble trouble, Predicate<String> hits, List<String> listed) {}

    private final Random random;
    private final List<String> listed = new CopyOnWriteArrayList<>();
    /** By process: from when on its end is proven. */
    private final Map<String, Long> provenNanos = new ConcurrentHashMap<>();

    private final List<Platform.RecordStore.Version> versions = new CopyOnWriteArrayList<>();
    private volatile @Nullable Spell spell;
    private volatile Predicate<String> slandered = process -> false;

    PlayedPlatform(long seed) {
        random = new Random(seed);
    }

    // ---- what the test does

    void started(String endpoint) {
        listed.add(endpoint);
    }

    /** The process has ended. The proof comes after the delay. */
    void ended(String process, String endpoint, Duration delay) {
        listed.remove(endpoint);
        provenNanos.put(process, System.nanoTime() + delay.toNanos());
    }

    /** From now on the instances at these addresses meet that trouble. */
    void trouble(Trouble trouble, Predicate<String> addresses) {
        spell = new Spell(trouble, addresses, List.copyOf(listed));
    }

    /** Breaks the contract: says that these processes have ended. */
    void lieAbout(Predicate<String> processes) {
        slandered = processes;
    }

    void heal() {
        spell = null;
        slandered = process -> false;
    }

    /** All versions of the record, the oldest first. */
    List<String> records() {
        return versions.stream().map(Platform.RecordStore.Version::text).toList();
    }

    // ---- what instances ask; each gives its address

    List<String> endpoints(String asker) throws IOException {
        Spell stale = spellOf(asker, Trouble.STALE);
        return answer(asker, () -> stale == null ? List.copyOf(listed) : stale.listed);
    }

    boolean hasEnded(String asker, String process) throws IOException {
        return answer(asker, () -> {
            Long proven = provenNanos.get(process);
            return slandered.test(process) || (proven != null && System.nanoTime() - proven >= 0);
        });
    }

    Optional<Platform.RecordStore.Version> read(String asker) throws IOException {
        int behind = spellOf(asker, Trouble.STALE) == null ? 0 : random.nextInt(STALE_VERSIONS_MAX + 1);
        return answer(asker, () -> {
            int index = versions.size() - 1 - behind;
            return index < 0 ? Optional.empty() : Optional.of(versions.get(index));
        });
    }

    /** Writes if the record has this tag. The empty tag stands for no record. */
    boolean write(String asker, String tag, String text) throws IOException {
        return answer(asker, () -> compareAndSet(tag, text));
    }

    private synchronized boolean compareAndSet(String tag, String text) {
        String present =
                versions.isEmpty() ? "" : versions.get(versions.size() - 1).tag();
        return present.equals(tag) && versions.add(new Platform.RecordStore.Version(text, "v" + versions.size()));
    }

    private @Nullable Spell spellOf(String asker, Trouble trouble) {
        Spell now = spell;
        return now != null && now.trouble == trouble && now.hits.test(asker) ? now : null;
    }

    private <T> T answer(String asker, Supplier<T> request) throws IOException {
        if (spellOf(asker, Trouble.DOWN) != null) {
            throw new IOException("the platform is down");
        }
        if (spellOf(asker, Trouble.SLOW) != null) {
            try {
                TimeUnit.MILLISECONDS.sleep(random.nextInt(SLOW_MILLIS_MAX));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the platform has stopped");
            }
        }
        T answer = request.get();
        if (spellOf(asker, Trouble.LOST_ANSWERS) != null && random.nextBoolean()) {
            throw new IOException("the platform's answer was lost");
        }
        return answer;
    }
}
