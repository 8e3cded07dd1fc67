package io.whatnot.core.engine.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EarlyAnswersTest {
    private static final Result DONE = new Result.Done(Revision.NONE);

    private final EarlyAnswers early = new EarlyAnswers(new ScriptedLog());
    private final Request request = new Request(1, 7, 1, List.of(), "", new LeaseCommand.Release(3));
    private final Sinks client = new Sinks();
    private final Answer.Sink fromLeader = early.expect(request, client.sink());

    private void followerApplies(Result result) {
        Applied applied = new Applied(1, 1, List.of(result), List.of(), List.of(), List.of());
        early.applied(List.of(request), applied, new NamespaceStateMachine().state());
    }

    @Test
    void onlyTheFirstAnswerReachesTheClient() {
        followerApplies(DONE);
        fromLeader.answer(new Answer(DONE, 1, false));

        assertThat(client.only().result()).isEqualTo(DONE);
    }

    @Test
    void theClientNeverSeesADeferral() {
        followerApplies(new Result.Refused(ErrorCode.UNAVAILABLE, "", new Result.Detail.Blocked(0, List.of())));
        assertThat(client.answers).isEmpty();

        followerApplies(DONE);
        assertThat(client.only().result()).isEqualTo(DONE);
    }
}
