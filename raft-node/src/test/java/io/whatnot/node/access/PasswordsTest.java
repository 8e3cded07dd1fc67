package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.map.Edit;
import io.whatnot.node.access.Passwords.Outcome;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Guessing is slow even if the node has cached the right password. */
final class PasswordsTest {
    /** The hash of "right", with one round. */
    static final PasswordHash HASH =
            new PasswordHash("pbkdf2-sha512:1:" + "A".repeat(22) + "==:2v8EuxtORlewsmScEZrIATVI5wlU7U29FK3WKzFLWCo=");

    private final Access access = new Access(new Edit());
    private final List<Runnable> checks = new ArrayList<>();
    private long nanos;
    private int hashed;
    private final Passwords passwords = new Passwords(
            () -> access, () -> false, checks::add, () -> nanos, InstantSource.system(), (hash, password) -> {
                hashed++;
                return hash.matches(password);
            });

    @BeforeEach
    void cacheThePassword() {
        access.begin(new TokenKey("A".repeat(43) + "="));
        access.putUser(new User("ada", List.of(), HASH), 1);
        login("home", "right");
        runChecks();
    }

    @Test
    void aPasswordMayHaveTheBlanksAndTheByteOrderMarkOfAFile() {
        List<Passwords.Outcome> outcomes = new ArrayList<>();
        for (String password : List.of("right ", "\uFEFFright", "\uFEFFright\t", "ri ght", " ")) {
            passwords.login("home", "ada", password, outcomes::add);
            runChecks();
        }

        assertThat(outcomes)
                .extracting(outcome -> outcome instanceof Passwords.Outcome.Token)
                .containsExactly(true, true, true, false, false);
    }

    @Test
    void noPasswordIsTestedDuringThePause() {
        guess(Passwords.FREE_FAILURES);

        assertMustWait("guesser");
        assertGetsIn("home");
        nanos += TimeUnit.SECONDS.toNanos(1);
        assertGetsIn("guesser");
    }

    @Test
    void noPasswordIsTestedWhileItsAddressHasTooManyLogins() {
        for (int i = 0; i < 3; i++) {
            passwords.login("guesser", "user" + i, "wrong", outcome -> {});
        }

        assertMustWait("guesser");
    }

    @Test
    void onlyOneGuessIsTestedAfterAPause() {
        guess(Passwords.FREE_FAILURES);
        nanos += TimeUnit.SECONDS.toNanos(1);
        login("guesser", "wrong");

        assertMustWait("guesser");
    }

    @Test
    void aFullQueueCountsGuessesAndLetsManyProcessesOfTheUserIn() {
        for (int i = 0; i < 1_000; i++) {
            login("address" + i, "wrong");
        }
        for (int i = 0; i < Passwords.FREE_FAILURES; i++) {
            login("guesser", "wrong");
        }

        assertMustWait("guesser");
        for (int i = 0; i < 100; i++) {
            assertGetsIn("home");
        }
    }

    @Test
    void loginsThatWaitTogetherShareTheCheckOfARightPassword() {
        access.putUser(new User("ben", List.of(), HASH), 2);
        List<Outcome> outcomes = new ArrayList<>();
        hashed = 0;
        for (int i = 0; i < 20; i++) {
            passwords.login("address" + i, "ben", "right", outcomes::add);
        }
        passwords.login("guesser", "ben", "wrong", outcomes::add);
        runChecks();

        assertThat(outcomes.subList(0, 20)).hasOnlyElementsOfType(Outcome.Token.class);
        assertThat(outcomes.get(20)).isInstanceOf(Outcome.Wrong.class);
        assertThat(hashed).isEqualTo(2);
    }

    @Test
    void oldFailuresAreForgotten() {
        guess(Passwords.FREE_FAILURES);
        nanos += TimeUnit.MINUTES.toNanos(16);
        guess(1);

        assertGetsIn("guesser");
    }

    @Test
    void theCheckOfAnUnknownUserHasAsManyRoundsAsARealOne() {
        String real = PasswordHash.of("right".toCharArray()).text();

        assertThat(PasswordHash.dummy().text().split(":", -1)[1]).isEqualTo(real.split(":", -1)[1]);
    }

    private void guess(int times) {
        for (int i = 0; i < times; i++) {
            login("guesser", "wrong");
            runChecks();
        }
    }

    private void runChecks() {
        checks.forEach(Runnable::run);
        checks.clear();
    }

    private List<Outcome> login(String address, String password) {
        List<Outcome> outcomes = new ArrayList<>();
        passwords.login(address, "ada", password, outcomes::add);
        return outcomes;
    }

    private void assertGetsIn(String address) {
        assertThat(login(address, "right")).singleElement().isInstanceOf(Outcome.Token.class);
    }

    private void assertMustWait(String address) {
        assertThat(login(address, "right")).singleElement().isInstanceOf(Outcome.NotNow.class);
    }
}
