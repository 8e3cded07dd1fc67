package io.whatnot.client.internal.lease.request;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.PoolOption;
import io.whatnot.client.SemaphorePool;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.transaction.LeaseSource;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The client's implementation of a semaphore pool. */
public final class ClientPool implements SemaphorePool {
    private final Requests requests;
    private final LeaseSource leases;
    private final String namespace;
    private final AbsolutePath path;

    /** The lease under which the pool is changed, or null. */
    private final @Nullable LeaseContext lease;

    public ClientPool(Requests requests, LeaseSource leases, AbsolutePath path) {
        this(requests, leases, path, null);
    }

    private ClientPool(Requests requests, LeaseSource leases, AbsolutePath path, @Nullable LeaseContext lease) {
        this.requests = requests;
        this.leases = leases;
        this.namespace = leases.namespace();
        this.path = path;
        this.lease = lease;
    }

    @Override
    public SemaphorePool under(LeaseContext lease) {
        return new ClientPool(requests, leases, path, lease);
    }

    @Override
    public AbsolutePath path() {
        return path;
    }

    @Override
    public Revision create(long size, PoolOption... options) throws InterruptedException {
        List<PoolOption> how = List.of(options);
        return send(under -> new PoolCommand.Create(
                namespace,
                path,
                size,
                how.contains(PoolOption.PREFIX),
                how.contains(PoolOption.PURGE),
                under,
                how.contains(PoolOption.IF_PARENT_EXISTS),
                false));
    }

    @Override
    public Revision resize(long size) throws InterruptedException {
        return send(under -> new PoolCommand.Resize(namespace, path, size, under));
    }

    @Override
    public Revision remove() throws InterruptedException {
        return send(under -> new PoolCommand.Remove(namespace, path, under));
    }

    /** @param command makes the command from the number of its lease */
    private Revision send(LongFunction<PoolCommand> command) throws InterruptedException {
        LeaseId under = lease == null ? null : lease.id();
        return Errors.await(requests.commandUnder(
                        Owners.ofThread(), named -> command.apply(named.number(under)), Result.Done.class))
                .revision();
    }

    @Override
    public Result.Pool describe() throws InterruptedException {
        Query query = new Query.Pool(namespace, path, Query.PAGE_MAX);
        return Errors.await(requests.read(query, Consistency.LINEARIZABLE, Result.Pool.class));
    }

    @Override
    public ClientClaimRequest claim(long slots) {
        return new ClientClaimRequest(new ClientLeaseRequest(leases, List.of(Target.claim(path, slots))));
    }

    @Override
    public String toString() {
        return "pool at " + path;
    }
}
