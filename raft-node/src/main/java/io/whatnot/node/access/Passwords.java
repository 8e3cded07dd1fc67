package io.whatnot.node.access;

import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.User;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access.Account;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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

    /** A dummy hash for unknown users, so that their check takes as long as a real one. */
    private static final PasswordHash NOBODYS = PasswordHash.of("nobody".toCharArray());

    private static final Outcome WRONG = new Outcome.Wrong("wrong user name or password");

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

    private final Supplier<State> state;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final byte[] processKey = new byte[32];
    private int waiting;
    private final Map<String, Integer> waitingByAddress = new LinkedHashMap<>();
    private final Map<Attempt, Failures> failures = bounded();
    /**
     * A keyed hash of each user's last correct password. Cached because many processes of one service log in together
     * after a restart.
     */
    private final Map<String, byte[]> known = bounded();

    /**
     * @param state the newest state of this node
     * @param executor runs the password checks, one at a time
     * @param nanoTime a monotonic clock
     * @param clock the wall clock, for the expiry time of tokens
     */
    public Passwords(Supplier<State> state, Executor executor, LongSupplier nanoTime, InstantSource clock) {
        this.clock = clock;
        this.state = state;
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
        Outcome known = ofKnownPassword(user, password);
        if (known != null) {
            outcome.accept(known);
            return;
        }
        Attempt attempt = new Attempt(address, user);
        String refusal = enter(attempt);
        if (refusal != null) {
            outcome.accept(new Outcome.NotNow(refusal));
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
    private @Nullable Outcome ofKnownPassword(String user, String password) {
        State now = state.get();
        Account account = now.access().isOn() ? now.access().account(user) : null;
        PasswordHash hash = account == null ? null : account.user().password();
        byte[] before;
        synchronized (this) {
            before = known.get(user);
        }
        return account != null && hash != null && before != null && MessageDigest.isEqual(before, keyed(hash, password))
                ? token(now, account)
                : null;
    }

    private Outcome token(State now, Account account) {
        return new Outcome.Token(
                ClusterTokens.issue(now.access(), account, clock.millis()), ClusterTokens.VALID_MILLIS);
    }

    private synchronized @Nullable String enter(Attempt attempt) {
        Failures before = failures.get(attempt);
        long pause = before == null ? 0 : before.notBeforeNanos - nanoTime.getAsLong();
        if (before != null && pause > 0) {
            return "this user had " + before.count + " failed logins from this address; try again in "
                    + (TimeUnit.NANOSECONDS.toSeconds(pause) + 1) + " s";
        }
        int ofAddress = waitingByAddress.getOrDefault(attempt.address, 0);
        if (waiting >= WAITING_MAX || ofAddress >= WAITING_MAX_PER_ADDRESS) {
            return "too many logins at the same time; try again in a second";
        }
        waiting++;
        waitingByAddress.put(attempt.address, ofAddress + 1);
        return null;
    }

    private synchronized void leave(Attempt attempt) {
        waiting--;
        waitingByAddress.computeIfPresent(attempt.address, (address, count) -> count == 1 ? null : count - 1);
    }

    private Outcome check(Attempt attempt, String password) {
        State now = state.get();
        if (!now.access().isOn()) {
            return new Outcome.NotNow("access control is not enabled yet; try again");
        }
        Account account = now.access().account(attempt.user);
        PasswordHash hash = account == null ? null : account.user().password();
        boolean right = isRight(attempt.user, hash, password);
        if (account == null || !right) {
            return failed(attempt);
        }
        synchronized (this) {
            failures.remove(attempt);
        }
        return token(now, account);
    }

    private boolean isRight(String user, @Nullable PasswordHash hash, String password) {
        boolean right = (hash == null ? NOBODYS : hash).matches(password.toCharArray()) && hash != null;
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

    private synchronized Outcome failed(Attempt attempt) {
        Failures own = failures.computeIfAbsent(attempt, first -> new Failures());
        own.count++;
        long pause = own.count < FREE_FAILURES
                ? 0
                : Math.min(PAUSE_MILLIS_MAX, 1_000L << Math.min(own.count - FREE_FAILURES, 10));
        own.notBeforeNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pause);
        return WRONG;
    }
}
