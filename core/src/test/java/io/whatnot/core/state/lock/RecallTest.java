package io.whatnot.core.state.lock;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static io.whatnot.core.state.Answers.blocked;
import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.queued;
import static io.whatnot.core.state.Answers.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction.Operation;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.queries.Outcomes;
import io.whatnot.core.testing.Invariants;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The corners of cached leases. Their transcript has the usual cases. */
class RecallTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);

    @AfterEach
    void checkTheState() {
        Invariants.check(machine.state());
    }

    @Test
    void aClusterBelowLevelTwelveRefusesEveryRequestAboutCaching() {
        Client ann = new Machine().found(FeatureLevel.TWELFTH - 1).open("ann");
        Target a = element("/a").shared();
        LeaseId lease = granted(ann.lock(a)).id();

        refused(ErrorCode.UNSUPPORTED, ann.cache(a));
        refused(ErrorCode.UNSUPPORTED, ann.adopt(lease));
        refused(ErrorCode.UNSUPPORTED, ann.copy(lease, a));
    }

    @Test
    void oneRefusalOfATransactionRecallsTheLeasesOfAllItsOperations() {
        Client ann = machine.open("ann");
        LeaseId a = granted(ann.cache(element("/a"))).id();
        LeaseId b = granted(ann.cache(element("/b"))).id();
        LeaseId c = granted(ann.cache(element("/c"))).id();
        Client bob = machine.open("bob");

        Result answer = bob.transact(put(bob, "/free"), put(bob, "/a"), put(bob, "/b"));

        assertThat(refused(ErrorCode.LOCKED, answer).message()).startsWith("operation 2 ");
        assertThat(machine.last().pushes()).extracting(Applied.Push::id).containsExactly(a, b);
        assertThat(cachingOf(c)).isEqualTo(Caching.CACHED);
        assertThat(bob.get("/free")).isEmpty();
    }

    @Test
    void aTransactionThatMeetsAnOrdinaryLeaseRecallsNoMore() {
        Client ann = machine.open("ann");
        granted(ann.lock(element("/a")));
        LeaseId b = granted(ann.cache(element("/b"))).id();
        Client bob = machine.open("bob");

        refused(ErrorCode.LOCKED, bob.transact(put(bob, "/a"), put(bob, "/b")));

        assertThat(cachingOf(b)).isEqualTo(Caching.CACHED);
    }

    @Test
    void aRefusedDropNamesTheLeaseAsRecalled() {
        granted(machine.open("ann").cache(element("/a")));

        assertThat(blocked(ErrorCode.LOCKED, machine.open("bob").dropNamespace())
                        .blockers())
                .extracting(Blocker::caching)
                .containsExactly(Caching.RECALLED);
    }

    @Test
    void aUserRecallsOnlyWhatItMayLockOrChange() {
        machine.controlAccess("root", "bob");
        Client root = machine.openAs("root");
        done(root.allow("writer", "/open", Right.READ, Right.WRITE));
        done(root.grant("bob", "writer"));
        LeaseId open = granted(root.cache(element("/open"))).id();
        LeaseId secret = granted(root.cache(element("/secret"))).id();
        Client bob = machine.openAs("bob");

        refused(ErrorCode.PERMISSION_DENIED, bob.tryLock(element("/secret")));
        refused(ErrorCode.PERMISSION_DENIED, bob.put("/secret", "1"));
        refused(ErrorCode.PERMISSION_DENIED, bob.dropNamespace());
        refused(ErrorCode.LOCKED, bob.transact(put(bob, "/open"), put(bob, "/secret")));

        assertThat(cachingOf(open)).isEqualTo(Caching.RECALLED);
        assertThat(cachingOf(secret)).isEqualTo(Caching.CACHED);
    }

    @Test
    void aClientThatReconnectsHearsOfTheRecallAgain() {
        Client ann = machine.open("ann");
        granted(ann.cache(element("/a")));
        queued(machine.open("bob").lock(element("/a")));
        List<Applied.Push> told = machine.last().pushes();

        assertThat(Outcomes.of(machine.state(), ann.session())).hasSize(1).isEqualTo(told);
    }

    @Test
    void aReclaimAdoptsALeaseWhoseAdoptionWasLost() {
        Client ann = machine.open("ann");
        Result.Granted lease = granted(ann.cache(element("/a")));
        machine.reform(5, 0);

        ann.reclaim(ann.held(lease, 0, element("/a")));

        assertThat(cachingOf(lease.id())).isEqualTo(Caching.NONE);
        assertThat(ann.put("/a", "1")).isInstanceOf(Result.Written.class);
    }

    @Test
    void anOwnerWithTheNameOfItsNextLeaseGetsNoCachedLeaseBesideAConflictingOne() {
        Client ann = machine.open("ann");
        Client named = ann.as(LeaseCommand.ownerOfCached(new LeaseId(ann.session(), 2)));
        Result.Granted first = granted(named.lock(element("/a")));

        Result.Granted second = granted(named.cache(element("/a")));

        assertThat(second.caching()).isEqualTo(Caching.NONE);
        assertThat(second.token()).isEqualTo(first.token());
    }

    @Test
    void adoptingAClaimOnALostPoolChangesNothing() {
        Client ann = machine.open("ann");
        done(ann.createPool("/p", 2));
        Result.Granted claim = granted(ann.claim("/p", 1));
        machine.forget().found(FeatureLevel.TWELFTH).reform(5, 10_000);
        AbsolutePath pool = AbsolutePath.parse("/p");
        ann.reclaim(ann.held(claim, 0, Target.claim(pool, 1).servedBy(pool)));

        done(ann.adopt(claim.id()));

        assertThat(ann.holds(claim.id())).isTrue();
    }

    @Test
    void aPrefixRecallsEachLeaseBelowItOnce() {
        Client ann = machine.open("ann");
        for (int i = 0; i < 20; i++) {
            granted(ann.cache(element("/p/" + i), element("/p/" + i + "/x")));
        }
        Client bob = machine.open("bob");

        assertThat(blocked(ErrorCode.LOCK_TIMEOUT, bob.tryLock(prefix("/p"))).blockers())
                .extracting(Blocker::caching)
                .containsOnly(Caching.RECALLED);
        assertThat(machine.last().pushes()).hasSize(20);

        refused(ErrorCode.LOCK_TIMEOUT, bob.tryLock(prefix("/p")));
        assertThat(machine.last().pushes()).isEmpty();
    }

    private static Operation put(Client client, String path) {
        return new Operation.Change(client.putting(path, "1", 0, false, Condition.NONE));
    }

    private Caching cachingOf(LeaseId lease) {
        return Objects.requireNonNull(machine.state().locks().lease(lease)).caching();
    }
}
