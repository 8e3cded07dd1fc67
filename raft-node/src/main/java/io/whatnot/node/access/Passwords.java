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
 * Exchanges passwords for tokens. A check takes some tenths of a second of CPU on purpose, so checks are made on a thread of their own,
 * one after the other. Who guesses is slowed: after {@link #FREE_FAILURES} failures an address waits a second before the next try for the
 * same user, then twice as long each time, up to a minute.
 */
public final class Passwords {
    /** How often one may mistype. */
    static final int FREE_FAILURES = 5;
    /** How many logins may wait to be checked, and how many of them from one address. */
    private static final int WAITING_MAX = 1_000;

    private static final int WAITING_MAX_PER_ADDRESS = 3;
    private static final int REMEMBERED_MAX = 10_000;
    private static final long PAUSE_MILLIS_MAX = 60_000;

    /** Checked against where there is no such user, so that it takes as long. */
    private static final PasswordHash NOBODYS = PasswordHash.of("nobody".toCharArray());

    private static final Outcome WRONG = new Outcome.Wrong("wrong user name or password");

    /** What became of a login. */
    public sealed interface Outcome {
        /**
         * It was right.
         *
         * @param token good for {@code validMillis}
         */
        record Token(String token, long validMillis) implements Outcome {}

        /**
         * The user's name or the password is wrong, or the user has none.
         *
         * @param message the same for people
         */
        record Wrong(String message) implements Outcome {}

        /**
         * It was not checked; to be tried again later.
         *
         * @param message why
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
    /** By user, a keyed hash of the password that was right last time: many processes of one service log in together after a restart. */
    private final Map<String, byte[]> known = bounded();

    /**
     * @param state the newest state of this node
     * @param executor where passwords are checked; runs one thing after the other
     * @param nanoTime a clock that never goes back
     * @param clock the time of day, which tokens bear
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

    /** Checks a password, and tells what came of it; at once if it is not checked now. Never blocks. */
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

    /** A token at once, if that was the right password before and still is: that costs nothing, so nobody waits behind those who guess. */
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

    /** Of the password and what it is checked against: another password, or the same set anew, gives another. */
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
