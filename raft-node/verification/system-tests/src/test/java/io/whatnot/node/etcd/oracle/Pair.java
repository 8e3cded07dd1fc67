package io.whatnot.node.etcd.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends requests to both servers, and throws a {@link Difference} unless they answer alike. */
final class Pair {
    private final Server etcd;
    private final Server whatnot;
    private final Revisions revisions;
    private final Tally tally;

    Pair(Server etcd, Server whatnot, Revisions revisions, Tally tally) {
        this.etcd = etcd;
        this.whatnot = whatnot;
        this.revisions = revisions;
        this.tally = tally;
    }

    Server etcd() {
        return etcd;
    }

    Server whatnot() {
        return whatnot;
    }

    /** Sends requests whose order does not matter, without waiting in between. Returns etcd's answers. */
    List<Answer> sendTogether(List<Request> requests) throws InterruptedException {
        List<CompletableFuture<Answer>> theirs = new ArrayList<>();
        List<CompletableFuture<Answer>> ours = new ArrayList<>();
        for (Request request : requests) {
            theirs.add(etcd.call(request.with(AllowedDifferences.forEtcd(request.message()))));
            ours.add(whatnot.call(request.with(revisions.toWhatnot(request.message()))));
        }
        List<Answer> answers = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            Answer expected = Server.await(theirs.get(i));
            Answer actual = Server.await(ours.get(i));
            if (expected instanceof Answer.Reply their && actual instanceof Answer.Reply our) {
                revisions.answered(Messages.revisionOf(their.message()), Messages.revisionOf(our.message()));
            }
            tally.sent(requests.get(i), expected);
            compare(requests.get(i), expected, actual);
            answers.add(expected);
        }
        return answers;
    }

    void compare(Object request, Answer theirs, Answer ours) {
        Answer expected = AllowedDifferences.comparable(theirs);
        Answer actual = AllowedDifferences.comparable(
                ours instanceof Answer.Reply reply ? new Answer.Reply(revisions.toEtcd(reply.message())) : ours);
        if (expected instanceof Answer.Broken || !expected.equals(actual)) {
            throw new Difference(request, expected, actual);
        }
    }
}
