package io.whatnot.core.engine.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Entry;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AttachedSessionsTest {
    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final AttachedSessions sessions = new AttachedSessions(machine);

    private long apply(long session, SessionCommand command) {
        Result result = machine.apply(
                        new Entry(1, List.of(new Request(session, session == 0 ? 0 : 1, 0, List.of(), "", command))))
                .results()
                .get(0);
        return result instanceof Result.Opened opened ? opened.session() : session;
    }

    @Test
    void sessionsThatHaveEndedAreForgottenThoughTheStreamLastsForEver() {
        long lives = apply(0, new SessionCommand.Open(new Secret(0, 1), 10_000, ""));
        sessions.add(lives);
        for (int i = 2; i < 10_000; i++) {
            long session = apply(0, new SessionCommand.Open(new Secret(0, i), 10_000, ""));
            sessions.add(session);
            apply(session, new SessionCommand.Close());
            assertThat(sessions.size()).isLessThanOrEqualTo(1_000);
        }
        assertThat(sessions.contains(lives)).isTrue();
        assertThat(sessions.countAlive()).isEqualTo(1);
    }
}
