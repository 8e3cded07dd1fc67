package io.whatnot.core.state;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.queued;
import static io.whatnot.core.state.Answers.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.queries.Queries;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which sessions there are, and how much each owns. */
class SessionListTest {
    private final Machine machine = new Machine().found(FeatureLevel.NEWEST);
    private final Client ann = machine.open("ann");
    private final Client bob = machine.open("bob", 60_000);

    private Result.Sessions list(long after, int limit) {
        return (Result.Sessions) Queries.answer(machine.state(), new Query.Sessions(after, limit));
    }

    @Test
    void eachSessionIsToldWithHowMuchItOwnsAndWhenItEnds() {
        granted(ann.lock(element("/a"), prefix("/b")));
        done(ann.createPool("/pool", 3));
        granted(ann.claim("/pool", 2));
        written(ann.putEphemeral("/here", "x"));
        machine.pass(300);
        queued(bob.lock(element("/a")));

        Result.Sessions sessions = list(0, 10);

        assertThat(sessions.sessions())
                .containsExactly(
                        new Result.SessionView(
                                machine.state()
                                        .sessions()
                                        .require(ann.session())
                                        .actor(),
                                Machine.SESSION_TTL,
                                Machine.SESSION_TTL - 300,
                                2,
                                0,
                                1),
                        new Result.SessionView(
                                machine.state()
                                        .sessions()
                                        .require(bob.session())
                                        .actor(),
                                60_000,
                                59_700,
                                0,
                                1,
                                0));
        assertThat(sessions.more()).isFalse();
    }

    @Test
    void theyAreToldInPagesOfWhichEachGoesOnAfterTheLast() {
        machine.open("cid");
        List<Result.SessionView> all = new ArrayList<>();
        Result.Sessions page = list(0, 2);
        all.addAll(page.sessions());
        assertThat(page.more()).isTrue();
        page = list(bob.session(), 2);
        all.addAll(page.sessions());
        assertThat(page.more()).isFalse();

        assertThat(all).extracting(view -> view.session().name()).containsExactly("ann", "bob", "cid");
    }

    @Test
    void aPageOfTheLongestNamesFitsIntoAFrame() {
        for (int i = 0; i < Query.PAGE_MAX; i++) {
            machine.open("界".repeat(SessionCommand.NAME_MAX));
        }

        assertThat(list(0, Query.PAGE_MAX).sessions()).hasSize(Query.PAGE_MAX);
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        assertThatThrownBy(() -> new Query.Sessions(-1, 1)).hasMessageContaining("after is -1");
        assertThatThrownBy(() -> new Query.Sessions(0, 0)).hasMessageContaining("limit is 0");
        assertThatThrownBy(() -> new Query.Sessions(0, 1_001)).hasMessageContaining("limit is 1001");
    }
}
