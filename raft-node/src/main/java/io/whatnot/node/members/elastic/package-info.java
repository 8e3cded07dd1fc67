/**
 * Decides who is a member of an elastic cluster, and when a cluster begins or goes on without a majority.
 *
 * <p>Each {@link io.whatnot.node.members.elastic.Instance} has a {@code Seeker}, which checks in with the leader or searches for
 * one, and tries a {@code Takeover} if there is none. The leader also has a {@code Controller}, which changes the members.
 * All of them run on one thread, the {@code Loop}, so they need no locks.
 *
 * <p>The packages are {@code search} for finding a leader, {@code changes} for changing the members, {@code takeover}, and {@code
 * health} for the host. All use {@code base}, and {@code seat} has Raft.
 *
 * <h2>How the classes work together</h2>
 *
 * <p>Each instance checks in with the leader once a second ({@code Seeker}). The leader's {@code Controller} answers
 * whether it is to start or drop a replica, and executes the changes that {@code Plan} chooses, one at a time. Before
 * it promotes a learner, it lists it in the record ({@code PlatformRecorder}). So the record names all who can help to
 * commit. A leader can't write after a leader of a later term has.
 *
 * <p>A check-in also names the instance's session, its time for leaving, and whether its host is short of room.
 * {@code Deaths} asks the platform about an instance whose check-in is overdue, and closes its session with an ordinary
 * {@code Close}. {@code Vitals} publishes what the application asks for: {@code Readiness}, the number of copies, and
 * what the {@code Watchdog} has found. Only the {@code Lookout} has its own thread, so that it can notice a loop that
 * hangs.
 *
 * <p>An instance without a leader asks the members, and then those that the platform names ({@code Search}). If nobody
 * has a leader, {@code Takeover} gathers its {@code Knowledge}, and {@code TakeoverRules} decide whether a new <i>generation</i> may
 * begin. A {@code TakeoverAttempt} begins it:
 *
 * <ol>
 *   <li>It <i>seals</i> the instances: each stops its replica for ever, and keeps its log.
 *   <li>It chooses the one with the newest log as the <i>heir</i>.
 *   <li>It replaces the version of the record that it has read by one that lists only the heir. Without a record,
 *       rising ballots decide between two attempts.
 *   <li>The heir leads a new Raft group alone. The others drop their data when they reach it, and join with new ids.
 * </ol>
 *
 * <p>If the sealed voters meet every majority, the heir has all committed entries, and no epoch begins.
 *
 * <p>With a fence, each successful write of the record moves the instance's {@code Fence}, and followers learn of it in
 * their check-ins. The {@code Proposer} and each read index ask it after a request has arrived, and the cluster's clock
 * stands still while it is closed. No client is promised time beyond it ({@code FencedPromises}), so no recovery follows it.
 * A record counts only if its store proves that it has lost no later one; otherwise takers and leaders wait for the fence.
 * The record names each voter's time, and a takeover waits for the longest.
 * {@code Peers.jdbc} is a {@code Directory}: instances enter themselves when they search, and the leader's
 * {@code Sweeper} removes the silent ones. So no instance has to renew its row. A searching instance writes a nonce
 * ({@code DirectoryView}), and ignores each cluster that does not find it ({@code NonceChecks}).
 *
 * <p>Slowness must not cause more work. An instance has one check-in under way, and one question to each other instance. Late
 * answers count, and time-outs grow with the {@code RoundTrips}.
 *
 * <h2>Reasons</h2>
 *
 * <p>A cluster is founded by one write to the record, not by counting peers or by the lowest address. Those rules make
 * a second cluster when new instances can't see the old ones, and locks can't be merged later.
 *
 * <p>A cluster does not go on without its record, even while all its instances answer. A newcomer could not tell it from one that
 * has crashed, so the wait after a crash would grow by just as much.
 *
 * <p>Two instances are two voters, not a voter and a spare. A spare can lag, and there is no disk.
 *
 * <p>No time-out is proof of death, not even an expired Kubernetes Lease, because the silent process may still serve.
 * Only {@code trustAfter} accepts that. The fence is different: the process itself stops in time, as the holder of a
 * lease does.
 */
@NullMarked
@Internal
package io.whatnot.node.members.elastic;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
