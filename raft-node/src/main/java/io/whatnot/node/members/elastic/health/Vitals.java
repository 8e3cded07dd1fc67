package io.whatnot.node.members.elastic.health;

import io.whatnot.core.embedded.ElasticNode.Condition;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.changes.Controller;
import io.whatnot.node.members.elastic.seat.Host;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks at the host and at the instance each second, and publishes the instance's {@link Condition} to other threads. */
public final class Vitals {
    private static final Logger LOG = LoggerFactory.getLogger(Vitals.class);

    /** A new instance that has a leader has the data by then, unless something is wrong. */
    private static final long QUIET_MILLIS = 30_000;

    private final Loop loop;
    private final ThisInstance self;
    private final Host host;
    private final Trouble waiting;
    private final Supplier<Optional<Controller>> controller;
    private final Runnable changed;
    private final Readiness readiness;
    private final Lookout lookout;
    private final Watchdog watchdog;
    private final Trouble unready;
    private final Trouble damaged;
    private volatile BooleanSupplier isClientCutOff = () -> false;
    private volatile Condition condition = new Condition("it has no cluster yet", "", "", 0, "");
    private @Nullable Long firstAnswerAt;
    private int leadersCopies;
    private String leadersPause = "";
    private Scheduler.Timer looks = () -> {};
    private int handledExhaustions;
    private volatile boolean isStopped;

    /** @param changed runs when the replica was stopped, and after a full heap */
    public Vitals(
            Loop loop,
            ThisInstance self,
            Host host,
            Lookout lookout,
            Trouble waiting,
            Supplier<Optional<Controller>> controller,
            Runnable changed) {
        this.loop = loop;
        this.self = self;
        this.host = host;
        this.waiting = waiting;
        this.controller = controller;
        this.changed = changed;
        this.readiness = new Readiness(loop, self);
        this.lookout = lookout;
        this.watchdog = new Watchdog(self, lookout);
        this.unready = new Trouble(loop, problem -> LOG.warn("This instance is not ready: {}.", problem));
        this.damaged = new Trouble(loop, problem -> LOG.error("This instance can't heal itself: {}.", problem));
    }

    /** For any thread. */
    public void watchClient(BooleanSupplier isCutOff) {
        isClientCutOff = isCutOff;
    }

    /** For any thread, so it also tells of a loop that hangs. */
    public Condition condition() {
        Condition last = condition;
        String damage = lookout.damage();
        return isStopped || damage.isEmpty()
                ? last
                : new Condition(last.unready(), last.failure(), damage, last.copies(), last.pause());
    }

    /** Looks now, and from then on each second. */
    public void watch() {
        looks = loop.every(Watchdog.LOOK_MILLIS, this::look);
        look();
    }

    private void look() {
        String shortage = self.room().shortage();
        self.has(host.room());
        if (shortage.isEmpty() && !self.room().shortage().isEmpty()) {
            LOG.info(
                    "This instance gives up the lead and its copy if another can take them: {}.",
                    self.room().shortage());
        }
        int exhaustions = lookout.exhaustions();
        if (watchdog.look(exhaustions > handledExhaustions, readiness.holdsNow() && !isClientCutOff.getAsBoolean())) {
            changed.run();
        }
        handledExhaustions = exhaustions; // only now, because the heap may still be too full for the lines above
        publish();
        lookout.loopWorks();
        if (!condition.damage().isEmpty()) {
            damaged.is(condition.damage());
        }
        boolean isOverdue = firstAnswerAt != null && loop.now() - firstAnswerAt >= QUIET_MILLIS;
        if (isOverdue && !condition.unready().isEmpty() && self.contact() != null && !self.isLeaving()) {
            unready.is(condition.unready());
        }
    }

    /** The leader has answered a check-in. */
    public void heard(OtherInstances.Answer answer) {
        Report leader = answer.report();
        firstAnswerAt = firstAnswerAt == null ? loop.now() : firstAnswerAt;
        leadersCopies = answer.copies() != 0
                ? answer.copies()
                : leader.status().membership().members().size();
        leadersPause = answer.pause();
        readiness.heard(leader);
        watchdog.heard(leader);
        publish();
    }

    public void publish() {
        if (isStopped) {
            return;
        }
        int own = self.replica() == Report.Replica.NONE ? 0 : 1;
        int copies = controller.get().map(Controller::copies).orElse(self.contact() == null ? own : leadersCopies);
        String pause =
                controller.get().isPresent() ? self.fence().whyClosed() : self.contact() == null ? "" : leadersPause;
        condition = new Condition(readiness.problem(waiting.text()), self.failure(), watchdog.damage(), copies, pause);
    }

    public void stop() {
        isStopped = true;
        looks.cancel();
        condition = new Condition(condition.unready(), "", "", 0, "");
    }
}
