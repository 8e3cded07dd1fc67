package io.whatnot.node.access;

import io.whatnot.core.input.Secrets;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Access.Account;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges passwords for tokens. A check deliberately takes a few tenths of a second of CPU time, so checks run one at
 * a time on a separate thread. Guessing is throttled: after {@link #FREE_FAILURES} failures, an address must wait a
 * second before its next attempt for the same user. The delay doubles with each failure, up to a minute.
 */
public final class Passwords {
    /** The number of failed logins after which throttling starts. */
    static final int FREE_FAILURES = 5;
    /** How many logins may wait to be checked, and how many of them from one address. */
    private static final int WAITING_MAX = 1_000;

    private static final int WAITING_MAX_PER_ADDRESS = 3;
    private static final int REMEMBERED_MAX = 10_000;
    private static final long PAUSE_MILLIS_MAX = 60_000;
    /** Failures are forgotten this long after their pause has ended. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** A dummy hash for unknown users, so that their check takes as long as a real one. */
    private static final PasswordHash DUMMY = PasswordHash.dummy();

    private static final Outcome WRONG = new Outcome.Wrong("wrong user name or password");
    private static final Outcome BEHIND = new Outcome.NotNow(
            "this node has started, and may not know the newest passwords yet; try again, or ask another node");
    private static final Outcome BUSY = new Outcome.NotNow("too many logins at the same time; try again in a second");

    /** The result of a login. */
    public sealed interface Outcome {
        /**
         * The password is correct.
         *
         * @param token valid for {@code validMillis}
         */
        record Token(String token, long validMillis) implements Outcome {}

        /**
         * The user name or the password is wrong, or the user has no password.
         *
         * @param message the error message
         */
        record Wrong(String message) implements Outcome {}

        /**
         * The password was not checked. The client should retry later.
         *
         * @param message the reason
         */
        record NotNow(String message) implements Outcome {}
    }

    private record Attempt(String address, String user) {}

    private static final class Failures {
        int count;
        long notBeforeNanos;
    }

    private final Supplier<Access> access;
    private final BooleanSupplier isBehind;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final BiPredicate<PasswordHash, char[]> matches;
    private final byte[] processKey = new byte[32];
    private int waiting;
    /** The users whose logins wait to be checked, for each address. */
    private final Map<String, List<String>> waitingByAddress = new LinkedHashMap<>();

    private final Map<Attempt, Failures> failures = bounded();
    /**
     * A keyed hash of each user's last correct password. Cached because many processes of one service log in together
     * after a restart.
     */
    private final Map<String, byte[]> known = bounded();

    /**
     * @param access the newest users of this node
     * @param isBehind whether those are too old to call a password wrong
     * @param executor runs the password checks, one at a time
     * @param nanoTime a monotonic clock
     * @param clock the wall clock, for the expiry time of tokens
     */
    public Passwords(
            Supplier<Access> access,
            BooleanSupplier isBehind,
            Executor executor,
            LongSupplier nanoTime,
            InstantSource clock) {
        this(access, isBehind, executor, nanoTime, clock, PasswordHash::matches);
    }

    /** @param matches the slow comparison of a hash with a password */
    Passwords(
            Supplier<Access> access,
            BooleanSupplier isBehind,
            Executor executor,
            LongSupplier nanoTime,
            InstantSource clock,
            BiPredicate<PasswordHash, char[]> matches) {
        this.matches = matches;
        this.clock = clock;
        this.access = access;
        this.isBehind = isBehind;
        this.executor = executor;
        this.nanoTime = nanoTime;
        new SecureRandom().nextBytes(processKey);
    }

    private static <K, V> Map<K, V> bounded() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > REMEMBERED_MAX;
            }
        };
    }

    /** Checks a password and reports the outcome, immediately if no check is queued. Never blocks. */
    public void login(String address, String user, String password, Consumer<Outcome> outcome) {
        if (user.length() > User.NAME_MAX || password.isEmpty() || password.length() > PasswordHash.PASSWORD_MAX) {
            outcome.accept(WRONG);
            return;
        }
        Attempt attempt = new Attempt(address, user);
        Outcome atOnce = enter(attempt, password);
        if (atOnce != null) {
            outcome.accept(atOnce);
            return;
        }
        executor.execute(() -> {
            Outcome result =
                    new Outcome.NotNow("the password could not be checked because of an error; see the node's log");
            try {
                result = check(attempt, password);
            } finally {
                leave(attempt);
                outcome.accept(result);
            }
        });
    }

    /**
     * Returns a token if the password is cached and still valid, else null. This is cheap, so these logins do not queue
     * behind password guessers.
     */
    private synchronized @Nullable Outcome ofKnownPassword(String user, String password) {
        Access now = access.get();
        Account account = now.isOn() ? now.account(user) : null;
        PasswordHash hash = account == null ? null : account.user().password();
        return account != null && isKnown(user, hash, password) ? token(now, account) : null;
    }

    private synchronized boolean isKnown(String user, @Nullable PasswordHash hash, String password) {
        byte[] before = known.get(user);
        return hash != null && before != null && MessageDigest.isEqual(before, keyed(hash, password));
    }

    private Outcome token(Access now, Account account) {
        return new Outcome.Token(ClusterTokens.issue(now, account, clock.millis()), ClusterTokens.VALID_MILLIS);
    }

    /**
     * Returns the outcome, or null after taking a place in the queue. A look at the cache tests a guess, so it comes after
     * the limits of the address and under the same lock, and a miss is always queued or counted.
     */
    private synchronized @Nullable Outcome enter(Attempt attempt, String password) {
        Outcome refusal = throttle(attempt);
        if (refusal != null) {
            return refusal;
        }
        Outcome token = ofKnownPassword(attempt.user, password);
        if (token != null) {
            return token; // failures stay, or each login would give a guesser at the same address new attempts
        }
        if (waiting >= WAITING_MAX) {
            if (known.containsKey(attempt.user)) {
                failed(attempt);
            }
            return BUSY;
        }
        waiting++;
        waitingByAddress
                .computeIfAbsent(attempt.address, first -> new ArrayList<>())
                .add(attempt.user);
        return null;
    }

    /** Returns a refusal if the address must wait, else null. A queued login counts as if it will fail. */
    private synchronized @Nullable Outcome throttle(Attempt attempt) {
        long now = nanoTime.getAsLong();
        Failures before =
                failures.computeIfPresent(attempt, (same, old) -> now - old.notBeforeNanos > FORGET_NANOS ? null : old);
        int failed = before == null ? 0 : before.count;
        long pause = before == null ? 0 : before.notBeforeNanos - now;
        if (pause > 0) {
            return new Outcome.NotNow("this user had " + failed + " failed logins from this address; try again in "
                    + (TimeUnit.NANOSECONDS.toSeconds(pause) + 1) + " s");
        }
        List<String> queued = waitingByAddress.getOrDefault(attempt.address, List.of());
        int attemptsLeft = Math.max(1, FREE_FAILURES - failed);
        return queued.size() >= WAITING_MAX_PER_ADDRESS || Collections.frequency(queued, attempt.user) >= attemptsLeft
                ? BUSY
                : null;
    }

    private synchronized void leave(Attempt attempt) {
        waiting--;
        waitingByAddress.computeIfPresent(attempt.address, (address, users) -> {
            users.remove(attempt.user);
            return users.isEmpty() ? null : users;
        });
    }

    private Outcome check(Attempt attempt, String password) {
        Outcome refusal = isBehind.getAsBoolean() ? BEHIND : WRONG;
        Access now = access.get();
        if (!now.isOn()) {
            return new Outcome.NotNow("access control is not enabled yet; try again");
        }
        Account account = now.account(attempt.user);
        PasswordHash hash = account == null ? null : account.user().password();
        // A login further ahead in the queue may have had the same password.
        boolean right = isKnown(attempt.user, hash, password) || isRight(attempt.user, hash, password);
        if (account == null || !right) {
            failed(attempt);
            return refusal;
        }
        synchronized (this) {
            failures.remove(attempt);
        }
        return token(now, account);
    }

    private boolean isRight(String user, @Nullable PasswordHash hash, String password) {
        PasswordHash checked = hash == null ? DUMMY : hash;
        boolean right =
                Secrets.spellings(password).stream().anyMatch(spelling -> matches.test(checked, spelling.toCharArray()))
                        && hash != null;
        if (hash != null && right) {
            byte[] keyed = keyed(hash, password);
            synchronized (this) {
                known.put(user, keyed);
            }
        }
        return right;
    }

    /** An HMAC of the password and its stored hash. It changes whenever a password is set, even the same one. */
    private byte[] keyed(PasswordHash hash, String password) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(processKey, "HmacSHA256"));
            return mac.doFinal((hash.text() + "\n" + password).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }

    private synchronized void failed(Attempt attempt) {
        Failures own = failures.computeIfAbsent(attempt, first -> new Failures());
        own.count++;
        long pause = own.count < FREE_FAILURES
                ? 0
                : Math.min(PAUSE_MILLIS_MAX, 1_000L << Math.min(own.count - FREE_FAILURES, 10));
        own.notBeforeNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pause);
    }
}
