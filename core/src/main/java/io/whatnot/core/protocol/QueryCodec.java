package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.Query;
import io.whatnot.core.protocol.v1.V1;

/** Queries, as clients send them. */
public final class QueryCodec {
    private QueryCodec() {}

    /** Puts a query into a read. */
    public static void put(V1.Read.Builder read, Query query) {
        switch (query) {
            case Query.Get get ->
                read.setGet(V1.Get.newBuilder()
                        .setNamespace(get.namespace())
                        .setPath(get.path().toString()));
            case Query.Closest closest ->
                read.setClosest(V1.Closest.newBuilder()
                        .setNamespace(closest.namespace())
                        .setPath(closest.path().toString()));
            case Query.List list ->
                read.setList(V1.List.newBuilder()
                        .setNamespace(list.namespace())
                        .setPath(list.path().toString())
                        .setRecursive(list.recursive())
                        .setValues(list.values())
                        .setAfter(list.after().toString())
                        .setLimit(list.limit())
                        .setView(list.view()));
            case Query.Namespaces _ -> read.setListNamespaces(V1.ListNamespaces.getDefaultInstance());
            case Query.Settings _ -> read.setListSettings(V1.ListSettings.getDefaultInstance());
            case Query.Locks locks ->
                read.setListLocks(V1.ListLocks.newBuilder()
                        .setNamespace(locks.namespace())
                        .setPath(locks.path().toString())
                        .setScope(CommonCodec.encode(locks.scope()))
                        .setLimit(locks.limit()));
            case Query.Pool pool ->
                read.setDescribePool(V1.DescribePool.newBuilder()
                        .setNamespace(pool.namespace())
                        .setPath(pool.path().toString())
                        .setLimit(pool.limit()));
            case Query.Sessions sessions ->
                read.setListSessions(
                        V1.ListSessions.newBuilder().setAfter(sessions.after()).setLimit(sessions.limit()));
            case Query.Pools pools -> {
                AbsolutePath after = pools.after();
                read.setListPools(V1.ListPools.newBuilder()
                        .setNamespace(pools.namespace())
                        .setAfter(after == null ? "" : after.toString())
                        .setLimit(pools.limit()));
            }
            case Query.SessionTrace trace ->
                read.setTraceSession(V1.TraceSession.newBuilder()
                        .setSession(trace.session())
                        .setAfter(trace.after())
                        .setLimit(trace.limit()));
            case Query.PrunePolicies policies -> {
                AbsolutePath after = policies.after();
                read.setListPrunePolicies(V1.ListPrunePolicies.newBuilder()
                        .setNamespace(policies.namespace())
                        .setAfter(after == null ? "" : after.toString())
                        .setLimit(policies.limit()));
            }
            case Query.KeysWithoutPath keys ->
                read.setListKeysWithoutPath(V1.ListKeysWithoutPath.newBuilder()
                        .setNamespace(keys.namespace())
                        .setAfter(ByteString.copyFrom(keys.after().array())));
            case Query.Waits waits -> read.setListWaits(WaitsCodec.encode(waits));
            case Query.WhoAmI _ -> read.setWhoAmI(V1.WhoAmI.getDefaultInstance());
            case Query.Users users ->
                read.setListUsers(
                        V1.ListUsers.newBuilder().setAfter(users.after()).setLimit(users.limit()));
            case Query.Roles roles ->
                read.setListRoles(
                        V1.ListRoles.newBuilder().setAfter(roles.after()).setLimit(roles.limit()));
            case Query.Explain explain ->
                read.setExplain(V1.Explain.newBuilder()
                        .setUser(explain.user())
                        .setRight(AccessCodec.encode(explain.right()))
                        .setNamespace(explain.namespace())
                        .setPath(explain.path().toString())
                        .setBelow(explain.below()));
        }
    }

    /**
     * The query in a read.
     *
     * @throws IllegalArgumentException if it breaks a rule of the model
     */
    public static Query decode(V1.Read read) {
        return switch (read.getQueryCase()) {
            case GET ->
                new Query.Get(
                        read.getGet().getNamespace(),
                        AbsolutePath.parse(read.getGet().getPath()));
            case CLOSEST ->
                new Query.Closest(
                        read.getClosest().getNamespace(),
                        AbsolutePath.parse(read.getClosest().getPath()));
            case LIST -> {
                V1.List list = read.getList();
                AbsolutePath path = AbsolutePath.parse(list.getPath());
                yield new Query.List(
                        list.getNamespace(),
                        path,
                        list.getRecursive(),
                        list.getValues(),
                        list.getAfter().isEmpty() ? path : AbsolutePath.parse(list.getAfter()),
                        list.getLimit(),
                        list.getView());
            }
            case LIST_NAMESPACES -> new Query.Namespaces();
            case LIST_SETTINGS -> new Query.Settings();
            case LIST_LOCKS -> {
                V1.ListLocks locks = read.getListLocks();
                yield new Query.Locks(
                        locks.getNamespace(),
                        AbsolutePath.parse(locks.getPath()),
                        CommonCodec.decode(locks.getScope()),
                        locks.getLimit());
            }
            case DESCRIBE_POOL -> {
                V1.DescribePool pool = read.getDescribePool();
                yield new Query.Pool(pool.getNamespace(), AbsolutePath.parse(pool.getPath()), pool.getLimit());
            }
            case LIST_SESSIONS ->
                new Query.Sessions(
                        read.getListSessions().getAfter(),
                        read.getListSessions().getLimit());
            case LIST_POOLS -> {
                V1.ListPools pools = read.getListPools();
                yield new Query.Pools(
                        pools.getNamespace(),
                        pools.getAfter().isEmpty() ? null : AbsolutePath.parse(pools.getAfter()),
                        pools.getLimit());
            }
            case TRACE_SESSION -> {
                V1.TraceSession trace = read.getTraceSession();
                yield new Query.SessionTrace(trace.getSession(), trace.getAfter(), trace.getLimit());
            }
            case LIST_PRUNE_POLICIES -> {
                V1.ListPrunePolicies policies = read.getListPrunePolicies();
                yield new Query.PrunePolicies(
                        policies.getNamespace(),
                        policies.getAfter().isEmpty() ? null : AbsolutePath.parse(policies.getAfter()),
                        policies.getLimit());
            }
            case LIST_KEYS_WITHOUT_PATH -> {
                V1.ListKeysWithoutPath keys = read.getListKeysWithoutPath();
                yield new Query.KeysWithoutPath(
                        keys.getNamespace(), Key.wrap(keys.getAfter().toByteArray()));
            }
            case LIST_WAITS -> WaitsCodec.decode(read.getListWaits());
            case WHO_AM_I -> new Query.WhoAmI();
            case LIST_USERS ->
                new Query.Users(
                        read.getListUsers().getAfter(), read.getListUsers().getLimit());
            case LIST_ROLES ->
                new Query.Roles(
                        read.getListRoles().getAfter(), read.getListRoles().getLimit());
            case EXPLAIN -> {
                V1.Explain explain = read.getExplain();
                yield new Query.Explain(
                        explain.getUser(),
                        AccessCodec.decode(explain.getRight()),
                        explain.getNamespace(),
                        AbsolutePath.parse(explain.getPath()),
                        explain.getBelow());
            }
            case QUERY_NOT_SET ->
                throw new IllegalArgumentException("the read has no query, or one that this version doesn't know");
        };
    }
}
