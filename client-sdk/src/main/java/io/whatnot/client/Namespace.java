package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A tree of elements with its own locks and watches. Creating this object sends no request. By default, the first use creates the
 * namespace in the cluster.
 *
 * <p>Blocking methods wait for an answer at most for the manager's request time-out. They throw {@link WhatnotException} if the
 * cluster refuses the request or does not answer, {@link io.whatnot.core.model.PathException} for an invalid path, and
 * InterruptedException. After an interrupt, the outcome is unknown. Asynchronous methods complete with the same exceptions.
 */
public interface Namespace {
    /** Its name. */
    String name();

    /** A path in this namespace. The element need not exist. */
    PathElement element(String path);

    /** A path in this namespace. The element need not exist. */
    PathElement element(AbsolutePath path);

    // ---- locks

    /** A request for a lease on an element. Set its options, and call {@code acquire}, for example. */
    LeaseRequest lease(String path);

    /** A request for a lease on 1 to 256 targets with different paths, of at most 64 KiB together. The cluster grants all of them in one step. */
    LeaseRequest leaseAll(Target... targets);

    /**
     * This namespace, but its leases, locks and permits end when you release them, also inside a transaction of Spring. A snapshot does
     * not stop them, and {@link #runOnce} records a run at once. Their loss only rolls back a transaction that commits inside their
     * {@code call} or {@code Lock}. Use it for locks that protect nothing which the surrounding transaction reads or writes.
     * They exclude the other locks of the namespace as usual.
     */
    Namespace releasingEarly();

    /**
     * The lock of an element, as a {@code java.util.concurrent.locks.Lock}. It belongs to the thread that locks it, and is held
     * until this thread unlocks it or the session ends. All objects of a client for one path are the same lock.
     *
     * <ul>
     * <li>It is fair, also for {@code tryLock}, and re-entrant. A re-entry sends no request.
     * <li>The lock can be <b>lost</b>. Then each {@code lock}, {@code tryLock} and {@code unlock} of its thread throws {@link
     * LeaseLostException}, until the thread has unlocked as often as it had locked. If your code must know this earlier, use
     * {@link LeaseContext#call}, which interrupts it.
     * <li>{@code tryLock} returns false when its wait time is over, even if the cluster has not answered. If the session ends
     * during a wait, the thread queues again in the next session.
     * <li>The methods that lock throw {@link DeadlockException} in a deadlock, and {@link WhatnotException} if the cluster refuses,
     * or can't be reached for the request time-out.
     * <li>Inside a transaction of Spring, the lock lasts until that has ended, and {@code lock} throws {@link LockTimeoutException}
     * after the {@linkplain LeaseRequest#waitTimeout default wait}.
     * <li>{@code unlock} throws {@link IllegalMonitorStateException} in a thread that has not locked. Conditions are not supported.
     * </ul>
     */
    Lock lock(String path);

    /**
     * Like {@link #lock}, for many readers or one writer. A reader may also acquire the write lock, and waits until there are no
     * other readers. If two readers try this at the same time, one of them gets {@link DeadlockException} and must release its
     * read lock. A writer may also acquire the read lock, and then release the write lock. Later readers wait behind a waiting
     * writer. A thread that has lost one of the two locks gets neither of them until it has unlocked the lost one.
     */
    ReadWriteLock readWriteLock(String path);

    /**
     * Like {@link #lock}, with a {@linkplain LeaseRequest#cached cached} lease: while no other client wants the lock, locking and
     * unlocking send no request.
     */
    Lock cachedLock(String path);

    /** Like {@link #readWriteLock}, with {@linkplain LeaseRequest#cached cached} leases. */
    ReadWriteLock cachedReadWriteLock(String path);

    /**
     * The leases and waiting requests that conflict with the path, or with PREFIX with any path at or below it. At most 1,000 of
     * each, or fewer if their paths are long; {@link Result.Locks#more} is true if the list is incomplete.
     */
    Result.Locks locks(String path, Scope scope) throws InterruptedException;

    /** The same with this consistency. With {@link Consistency#NODE} it works without a leader. */
    Result.Locks locks(String path, Scope scope, Consistency consistency) throws InterruptedException;

    /**
     * The longest waits for locks and claims in a range of time, with the leases and requests that blocked them. These are the
     * waits at or below the path, those for a prefix above it, and those for its pool, also if they still go on. Asks all nodes,
     * and returns the answer of the one that knows most of the range. Works without a leader.
     *
     * @param from the start of the range, by the nodes' clocks; {@link Instant#EPOCH} for all that they know
     * @param to the end of the range; {@link Instant#MAX} for now
     * @param limit the maximum number of waits, 1 to 1,000
     */
    Result.Waits waits(String path, Instant from, Instant to, int limit) throws InterruptedException;

    /** The semaphore pool of a path. Use it to create, resize, describe and claim the pool. The pool need not exist. */
    SemaphorePool pool(String path);

    /**
     * The pools of the namespace, in the order of their paths, linearizably. A very long list needs several requests; a pool that is
     * created or removed meanwhile may be missing.
     */
    List<Result.PoolView> pools() throws InterruptedException;

    /**
     * The pool that serves the path, as a semaphore. {@link ClusterSemaphore} lists the differences to {@code
     * java.util.concurrent.Semaphore}.
     */
    ClusterSemaphore semaphore(String path);

    /**
     * The pool at this path, as a semaphore. A use creates the pool with this size if it is missing, also under another client's lock.
     * An existing pool keeps its size: to change it, call {@code pool(path).create(size)} or {@code resize(size)}, which also make the
     * pool permanent. Otherwise the cluster removes it after 10 to 20 s without a claim, from feature level 16 on. So a semaphore for
     * each user leaves nothing behind. The first use of each object sends an extra request, and so does one use every 5 s.
     */
    ClusterSemaphore semaphore(String path, long size);

    /**
     * A limit on how often all processes together do something; see {@link RateLimiter} for its guarantees. Use the same limit in
     * all processes. If limits differ, during a deployment for example, each process gets permits by its own limit, and they count
     * for its own period.
     *
     * @param path an element that is used for nothing else; the cluster counts the permits in its children. From feature
     *     level 16 on, it is deleted when the last of them has expired
     * @param permits the limit, at least 1
     * @param period 100 ms to ten years
     */
    RateLimiter rateLimiter(String path, int permits, Duration period);

    /** Messages to all processes; see {@link Topic}. Sends no request. */
    Topic<Value> topic(String path);

    /** Like {@link #topic(String)}, for objects. */
    <V> Topic<V> topic(String path, Codec<V> codec);

    /** A number that all processes can add to. Sends no request. */
    default ClusterCounter counter(String path) {
        return counter(path, Put.with());
    }

    /** Like {@link #counter(String)}. Each addition is a put with these options, such as {@link Put#ifParentExists}. */
    ClusterCounter counter(String path, Put how);

    /** A latch for all processes. It opens when they have counted it down this number of times; with 0 it is open. */
    ClusterLatch latch(String path, long count);

    /**
     * Runs a job once for each scheduled time, although all processes call this method. The first caller runs the job. The others
     * wait until it has ended, and one of them runs it if the first caller fails or dies. Afterwards, the element at the path has
     * the time of the last run. Jobs with this time or an earlier time do not run again.
     *
     * <p>"Once" means one successful run: if a process dies after the job and before the cluster has recorded it, the job runs
     * again. The job is interrupted if its lease is lost, like in {@link LeaseContext#call}. Inside a transaction of Spring, a run
     * counts only when that has committed, and the other callers wait until then.
     *
     * @param due the scheduled time, which must be the same in all processes; not the current time. It may be up to a year ahead
     *     of this machine's clock; the job runs at once
     * @return whether this call ran the job
     * @throws IllegalArgumentException if the time is more than a year ahead
     * @throws IllegalStateException if a run for a time in the future prevents this run, whose time has come. Times up to 5 minutes
     *     ahead do not count as future
     * @throws Exception the exceptions of the job, or of the request for the lease
     */
    boolean runOnce(String path, Instant due, LeaseRequest.LeaseTask job) throws Exception;

    /** An election at a path, in which clients choose one leader. */
    Leadership leadership(String path);

    /** The result of {@link #locks} as a graph of waiting requests. */
    WaitForGraph waitForGraph(String path, Scope scope) throws InterruptedException;

    // ---- elements

    /** Registers an element and its missing parents. */
    Revision register(String path) throws InterruptedException;

    /** Registers an element and its missing parents. The only options are the lease and the owner; for others, put {@link Value#NONE}. */
    CompletableFuture<Revision> registerAsync(String path, Put how);

    /** Registers a child with a unique name, and all missing parents. Later names sort after earlier ones. */
    PathElement registerUnique(String parent) throws InterruptedException;

    /**
     * Registers a child with a unique name and a value. The child can be ephemeral or have a ttl, while its parents stay. That needs
     * feature level 15, else UNSUPPORTED.
     */
    PathElement registerUnique(String parent, Value value, Put how) throws InterruptedException;

    /** Like {@link #registerUnique(String, Value, Put)}, without blocking. */
    CompletableFuture<PathElement> registerUniqueAsync(String parent, Value value, Put how);

    /** Writes the value of an element. Registers the element and its missing parents if necessary. */
    Result.Written put(String path, Value value) throws InterruptedException;

    /** Writes the value of an element. Registers the element and its missing parents if necessary. */
    Result.Written put(String path, Value value, Put how) throws InterruptedException;

    /** Writes the value of an element. Registers the element and its missing parents if necessary. */
    CompletableFuture<Result.Written> putAsync(String path, Value value, Put how);

    /** The element at a path, linearizably; empty if there is none. */
    Optional<ElementView> get(String path) throws InterruptedException;

    /** The element at a path; empty if there is none. */
    Optional<ElementView> get(String path, Consistency consistency) throws InterruptedException;

    /** The element at a path; empty if there is none. */
    CompletableFuture<Optional<ElementView>> getAsync(String path, Consistency consistency);

    /** Whether an element is registered at the path, linearizably. */
    boolean exists(String path) throws InterruptedException;

    /**
     * The deepest registered element at or above the path that the user may read, linearizably. Without access control
     * there is always one, because the root exists.
     *
     * @throws WhatnotException with PERMISSION_DENIED if the user may read none of them
     */
    PathElement closest(String path) throws InterruptedException;

    /** The registered children of an element, in order, all from one revision. */
    List<ElementView> children(String path) throws InterruptedException;

    /**
     * The first registered children of an element whose names begin so, in order and without their values: for suggestions, for example. Costs two short
     * reads, however many children there are, and a few more if the paths are very long. The reads can be from different revisions.
     *
     * @param beginning what the names begin with; empty for all
     * @param limit how many at most, 1 to 1,000
     */
    List<ElementView> children(String path, String beginning, int limit, Consistency consistency)
            throws InterruptedException;

    /** Everything registered below an element, in the order of paths, all from one revision. */
    List<ElementView> subtree(String path) throws InterruptedException;

    /**
     * Like {@link #subtree}, for any number of elements: keeps one page in memory, and calls the action on this thread.
     *
     * @throws WhatnotException VIEW_EXPIRED if the listing took longer than a minute, or its node failed. Discard what the action
     *     got, and start again
     */
    void forEachBelow(String path, Consumer<? super ElementView> action) throws InterruptedException;

    /** Like {@link #forEachBelow}, for the children only. */
    void forEachChild(String path, Consumer<? super ElementView> action) throws InterruptedException;

    /** Deletes an element without children. */
    Revision delete(String path) throws InterruptedException;

    /** Deletes an element without children. */
    Revision delete(String path, Put how) throws InterruptedException;

    /** Deletes an element without children. */
    CompletableFuture<Revision> deleteAsync(String path, Put how);

    /**
     * Deletes an element and everything below it, in one revision. The cluster refuses this if it would create more than 10,000
     * events.
     */
    Result.Deleted deleteRecursive(String path, Put how) throws InterruptedException;

    /** Deletes an element and everything below it, in several steps if necessary. Returns the number of deleted elements. */
    long deleteTree(String path) throws InterruptedException;

    /** Like {@link #deleteTree(String)}, and reports the number of deleted elements after each step, on the calling thread. */
    long deleteTree(String path, LongConsumer progress) throws InterruptedException;

    /**
     * A transaction: compares and operations that take effect together or not at all.
     */
    TransactionRequest transact();

    // ---- pruning

    /**
     * Sets the policy for idle elements at the path and below it, except where there is a nearer policy. Replaces the path's own
     * policy. Idle time counts at the earliest from now on. The element need not exist, and the policy stays when the element is
     * pruned. Fails with LOCKED if other owners hold locks at the path or below it.
     */
    Revision prunePolicy(String path, Prune policy) throws InterruptedException;

    /** Like {@link #prunePolicy}, without blocking. */
    CompletableFuture<Revision> prunePolicyAsync(String path, Prune policy);

    /** Removes the policy of a path. The next policy above applies again, if there is one. */
    Revision removePrunePolicy(String path) throws InterruptedException;

    /** Like {@link #removePrunePolicy}, without blocking. */
    CompletableFuture<Revision> removePrunePolicyAsync(String path);

    /**
     * The policies of the namespace, in the order of their paths, linearizably. A very long list needs several requests; a policy
     * that changes meanwhile may be missing.
     */
    List<Result.PolicyView> prunePolicies() throws InterruptedException;

    /**
     * Restarts the idle time of an element and its parents, as if the element had been changed now. Does not change the element,
     * and works even if it is locked. NO_SUCH_ELEMENT if it does not exist.
     */
    void touch(String path) throws InterruptedException;

    /** Like {@link #touch}, without blocking. */
    CompletableFuture<Void> touchAsync(String path);

    // ---- as a whole

    /**
     * Writes all elements at one revision, each as a JSON object on its own line. Leaves out ephemeral elements, locks and
     * pruning policies. Flushes the stream, but does not close it.
     *
     * @return the number of elements
     * @throws WhatnotException VIEW_EXPIRED if writing took longer than a minute, for which the cluster keeps that revision
     */
    long exportTo(OutputStream out) throws IOException, InterruptedException;

    /**
     * Like {@link #exportTo}, but also works without a leader, as {@link Admin#backupNewest} does.
     *
     * @throws WhatnotException also NO_SUCH_NAMESPACE if the namespace does not exist, where {@code exportTo} writes nothing
     */
    Saved exportNewestTo(OutputStream out) throws IOException, InterruptedException;

    /**
     * Writes the elements of {@link #exportTo} into this namespace, and overwrites existing ones. Ttls start again. Stops at the
     * first line that can't be read or written, and names it in the message. All lines before it were written, and perhaps some
     * after it.
     *
     * @return the number of elements
     * @throws IllegalArgumentException if a line can't be read
     */
    long importFrom(InputStream in) throws IOException, InterruptedException;

    /**
     * Registers an ephemeral element, and keeps it as long as this client runs, even if the client needs a new session. Use it to
     * register an instance of a service, for example. Waits until the element exists. With the default settings, a client can keep
     * 200,000 elements. If it keeps more than 100, it watches all deletions in their namespaces.
     *
     * @throws WhatnotException if the element can't be put; then nothing is kept
     * @throws InterruptedException if interrupted; then nothing is kept
     */
    default KeptElement keep(String path, Value value) throws InterruptedException {
        return keep(path, value, Put.with());
    }

    /**
     * Like {@link #keep(String, Value)}, with {@link Put#temporaryParents} or {@link Put#ifParentExists}. With the latter, the kept element
     * {@linkplain KeptElement#ended ends} when its parent is gone.
     */
    KeptElement keep(String path, Value value, Put how) throws InterruptedException;

    /** Like {@link #keep}, without blocking. To stop, complete the future first, with {@code cancel} for example. */
    default CompletableFuture<KeptElement> keepAsync(String path, Value value) {
        return keepAsync(path, value, Put.with());
    }

    /** Like {@link #keep(String, Value, Put)}, without blocking. */
    CompletableFuture<KeptElement> keepAsync(String path, Value value, Put how);

    // ---- watches

    /** A watch of a path. Set its options, and call {@code start}. */
    WatchRequest watch(String path);

    /**
     * A copy of all values below a path in this process, which follows every change: {@code ns.cache("/config", Value::text)}.
     * Waits until it contains all current values. The path need not exist.
     *
     * @param parser converts each value
     * @throws WhatnotException if the cluster refuses the watch; UNAVAILABLE if no node could be reached within the request
     *     time-out
     * @throws InterruptedException if interrupted
     */
    <V> SubtreeCache<V> cache(String path, SubtreeCache.Parser<V> parser) throws InterruptedException;

    /** Like {@link #cache}, without blocking. To close the cache, complete the future first, with {@code cancel} for example. */
    <V> CompletableFuture<SubtreeCache<V>> cacheAsync(String path, SubtreeCache.Parser<V> parser);
}
