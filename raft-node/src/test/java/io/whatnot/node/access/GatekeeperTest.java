package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog.ReadIndexCallback;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.GrpcWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that is behind must not call a new password or its token wrong: clients give up at that. */
final class GatekeeperTest {
    private final ScriptedLog log = new ScriptedLog();
    private final GrpcWire nowhere = Wires.plain();
    private final Engine engine = new Engine(
            new Engine.Options("test", "here", 500),
            log,
            new VirtualScheduler(),
            Runnable::run,
            Runnable::run,
            nowhere);
    private final Gatekeeper gatekeeper = new Gatekeeper(engine, true, false, null, null, Runnable::run);
    private final Machine leader = new Machine().found(FeatureLevel.NEWEST).controlAccess("ada");
    private final List<Passwords.Outcome> outcomes = new ArrayList<>();

    @BeforeEach
    void missTheNewPassword() {
        engine.start();
        engine.restored(1, leader.state());
        leader.openAs("ada").send(new AccessCommand.SetPassword("ada", PasswordsTest.HASH));
    }

    @AfterEach
    void stop() {
        nowhere.close();
    }

    @Test
    void aFollowerCatchesUpBeforeItChecks() {
        answerReads(ReadIndexCallback::caughtUp);

        gatekeeper.login("home", "ada", "right", outcomes::add);
        engine.restored(2, leader.state());
        answerReads(ReadIndexCallback::caughtUp);

        assertThat(outcomes).singleElement().isInstanceOf(Passwords.Outcome.Token.class);
    }

    @Test
    void aNodeThatStillReadsItsLogAsksToTryAgain() {
        gatekeeper.login("home", "ada", "right", outcomes::add);
        answerReads(read -> read.failed("no leader"));

        assertThat(outcomes).singleElement().isInstanceOf(Passwords.Outcome.NotNow.class);
    }

    @Test
    void aNodeThatHasLostItsLeaderGoesByTheUsersThatItKnows() {
        engine.restored(2, leader.state());
        answerReads(ReadIndexCallback::caughtUp);

        gatekeeper.login("home", "ada", "wrong", outcomes::add);
        gatekeeper.login("home", "ada", "right", outcomes::add);
        answerReads(read -> read.failed("no leader"));

        assertThat(outcomes).hasExactlyElementsOfTypes(Passwords.Outcome.Wrong.class, Passwords.Outcome.Token.class);
    }

    @Test
    void aTokenOfAPasswordThatTheNodeHasNotAppliedMayWorkLater() throws TokenException {
        String token = newToken();
        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(() -> gatekeeper.check(token))
                .matches(TokenException::isPassing);

        engine.restored(2, leader.state());
        assertThat(gatekeeper.check(token).user()).isEqualTo("ada");
    }

    @Test
    void aTokenOfAnEarlierPasswordIsRefusedForGood() {
        String token = newToken();
        leader.openAs("ada")
                .send(new AccessCommand.SetPassword("ada", PasswordHash.of("a new password".toCharArray())));
        engine.restored(2, leader.state());

        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(() -> gatekeeper.check(token))
                .matches(refusal -> !refusal.isPassing());
    }

    private String newToken() {
        Access access = leader.state().access();
        return ClusterTokens.issue(access, Objects.requireNonNull(access.account("ada")), System.currentTimeMillis());
    }

    private void answerReads(Consumer<ReadIndexCallback> answer) {
        while (!log.readers.isEmpty()) {
            answer.accept(log.readers.remove());
        }
    }
}
