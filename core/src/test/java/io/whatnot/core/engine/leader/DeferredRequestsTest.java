package io.whatnot.core.engine.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DeferredRequestsTest {
    private static final long HOLDER = 1;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final List<Request> repeated = new ArrayList<>();
    private final DeferredRequests deferred =
            new DeferredRequests(scheduler, (request, sink) -> repeated.add(request.request()));
    private final Sinks sinks = new Sinks();

    private static Request drop(long sequence) {
        return new Request(2, sequence, 1, List.of(), "", new NamespaceCommand.Drop("shop"));
    }

    private void defer(Request request, long timeMillis, long... leases) {
        List<Blocker> blockers = LongStream.of(leases)
                .mapToObj(lease -> new Blocker(
                        new LeaseId(HOLDER, lease), false, Target.element("/a"), Actor.CLUSTER, "", "", 0, 0))
                .toList();
        Result deferral = new Result.Refused(ErrorCode.UNAVAILABLE, "", new Result.Detail.Blocked(0, blockers));
        deferred.applied(DecodedRequest.of(request), deferral, timeMillis, sinks.sink());
    }

    private void holderSends(Command command) {
        Request request = new Request(HOLDER, 100, 1, List.of(), "", command);
        deferred.applied(DecodedRequest.of(request), new Result.Done(Revision.NONE), 1, answer -> {});
    }

    @Test
    void aRequestIsRepeatedOnceWhenAnyOfItsBlockersAnswers() {
        defer(drop(1), 50, 7, 8);
        defer(drop(2), 50, 9);
        defer(drop(3), 50, 8);

        holderSends(new LeaseCommand.Adopt(8));
        holderSends(new LeaseCommand.Release(7));
        assertThat(repeated).extracting(Request::sequence).containsExactly(1L, 3L);

        holderSends(new LeaseCommand.Release(9));
        assertThat(repeated).extracting(Request::sequence).containsExactly(1L, 3L, 2L);
        assertThat(sinks.answers).isEmpty();
    }

    @Test
    void withoutAnAnswerItIsRepeatedWithTheTimeOfItsFirstAttempt() {
        defer(drop(1), 50, 7);
        scheduler.pass(DeferredRequests.REPEAT_MILLIS);
        defer(repeated.getFirst(), 250, 7);
        scheduler.pass(DeferredRequests.REPEAT_MILLIS);

        assertThat(repeated).extracting(Request::deferredMillis).containsExactly(50L, 50L);
    }

    @Test
    void theNumberOfHeldRequestsIsBounded() {
        for (int i = 1; i <= DeferredRequests.REQUESTS_MAX + 1; i++) {
            defer(drop(i), 50, 7);
        }

        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.RATE_LIMITED);
    }
}
