package io.whatnot.core.state.queries;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.state.Setting;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.map.Filtered;
import io.whatnot.core.state.rules.AnswerRoom;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.PoolRules;
import io.whatnot.core.state.rules.Pruning;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Answers queries from a published state; any thread may ask. */
public final class Queries {
    private Queries() {}

    /** Answers a query without access checks. A page of a listing has no view yet. */
    public static Result answer(State state, Query query) {
        return answer(state, query, Viewer.OF_EVERYTHING);
    }

    /** Answers a query with only the data that the viewer may read. */
    public static Result answer(State state, Query query, Viewer viewer) {
        Refused denied = viewer.refuse(state, query);
        if (denied != null) {
            return denied;
        }
        return switch (query) {
            case Query.Namespaces _ -> namespaces(state, viewer);
            case Query.Settings _ -> settings(state);
            case Query.Get get ->
                isReadable(state, get.namespace()) ? get(state, get) : Namespaces.noSuch(get.namespace());
            case Query.Closest closest ->
                state.elements.hasNamespace(closest.namespace()) && viewer.knows(closest.namespace())
                        ? closest(state, closest, viewer)
                        : Namespaces.noSuch(closest.namespace());
            case Query.List list ->
                isReadable(state, list.namespace()) ? list(state, list, viewer) : Namespaces.noSuch(list.namespace());
            case Query.Locks locks ->
                isReadable(state, locks.namespace())
                        ? locks(state, locks, viewer)
                        : Namespaces.noSuch(locks.namespace());
            case Query.Pool pool ->
                isReadable(state, pool.namespace())
                        ? PoolRules.describe(state, pool, viewer)
                        : Namespaces.noSuch(pool.namespace());
            case Query.Sessions sessions -> SessionQueries.sessions(state, sessions, viewer);
            case Query.Pools pools ->
                isReadable(state, pools.namespace())
                        ? PoolRules.list(state, pools)
                        : Namespaces.noSuch(pools.namespace());
            case Query.SessionTrace trace -> SessionQueries.trace(state, trace);
            case Query.PrunePolicies policies ->
                isReadable(state, policies.namespace())
                        ? Pruning.list(state, policies)
                        : Namespaces.noSuch(policies.namespace());
            case Query.KeysWithoutPath keys -> KeysWithoutPath.list(state, keys);
            case Query.WhoAmI _ -> AccessQueries.whoAmI(state, viewer.user());
            case Query.Users users -> AccessQueries.users(state, users);
            case Query.Roles roles -> AccessQueries.roles(state, roles);
            case Query.Explain explain -> AccessQueries.explain(state, explain, viewer.user());
            case Query.Waits _ ->
                new Refused(ErrorCode.UNSUPPORTED, "a state has no history of waits; only a running node has one");
        };
    }

    /** If namespaces are created on first use, a missing namespace reads as empty. */
    private static boolean isReadable(State state, String namespace) {
        return state.elements.hasNamespace(namespace) || state.settings.namespacesByUse();
    }

    private static Result get(State state, Query.Get get) {
        Element element = Trees.get(state, get.namespace(), get.path());
        return new Result.Found(
                new Revision(state.revision),
                Optional.ofNullable(element)
                        .map(e -> e.view(get.path()).pruned(Pruning.view(state, get.namespace(), get.path()))));
    }

    /** The closest element that the viewer may read. */
    private static Result closest(State state, Query.Closest closest, Viewer viewer) {
        Elements.Placed placed = Trees.closest(state, closest.namespace(), closest.path());
        while (!viewer.mayRead(closest.namespace(), placed.path())) {
            AbsolutePath parent = placed.path().parent().orElse(null);
            if (parent == null) {
                return new Result.Found(new Revision(state.revision), Optional.empty());
            }
            placed = Trees.closest(state, closest.namespace(), parent);
        }
        return new Result.Found(
                new Revision(state.revision),
                Optional.of(placed.element()
                        .view(placed.path())
                        .pruned(Pruning.view(state, closest.namespace(), placed.path()))));
    }

    private static Result list(State state, Query.List list, Viewer viewer) {
        List<ElementView> elements = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(list.limit());
        Iterator<Elements.Placed> below =
                Trees.below(state, list.namespace(), list.path(), list.recursive(), list.after());
        if (!viewer.mayReadAllBelow(list.namespace(), list.path())) {
            below = new Filtered<>(below, placed -> viewer.mayRead(list.namespace(), placed.path()));
        }
        while (below.hasNext() && room.isLeft()) {
            Elements.Placed placed = below.next();
            ElementView view = placed.element().view(placed.path(), list.values());
            elements.add(view);
            room.take(AnswerRoom.bytes(view));
        }
        return new Result.Page(new Revision(state.revision), elements, below.hasNext(), 0);
    }

    private static Result namespaces(State state, Viewer viewer) {
        return new Result.Namespaces(
                new Revision(state.revision),
                state.elements.namespaces().stream()
                        .filter(viewer::knows)
                        .map(name -> new Result.NamespaceView(
                                name,
                                new Revision(state.elements.createRevision(name)),
                                Trees.count(state, name),
                                state.locks.cutsDeadlocksIn(name),
                                state.keys.space(name) != null))
                        .toList());
    }

    private static Result locks(State state, Query.Locks query, Viewer viewer) {
        int limit = query.limit();
        LockTrace trace = viewer.trace(state, query.namespace());
        // The search meets a lease at its first target. If that can be hidden, the order must not tell.
        List<LockTrace.Obstacle> leases =
                query.scope() == Scope.PREFIX && !viewer.mayReadAllBelow(query.namespace(), query.path())
                        ? trace.heldIn(query.namespace(), query.path(), query.scope(), Integer.MAX_VALUE).stream()
                                .sorted(LockTrace.LEASES_BY_TARGET)
                                .toList()
                        : trace.heldIn(query.namespace(), query.path(), query.scope(), limit + 1);
        List<LockTrace.Obstacle> requests = trace.waitingIn(query.namespace(), query.path(), query.scope(), limit + 1);
        List<Blocker> held = Views.held(state, leases, limit);
        List<Result.Waiting> waiting = Views.waiting(state, trace, requests, limit);
        return new Result.Locks(
                new Revision(state.revision),
                state.timeMillis,
                held,
                waiting,
                held.size() < leases.size() || waiting.size() < requests.size());
    }

    /** All settings of this feature level, with the usage of each limit that is known without a full scan. */
    private static Result.Settings settings(State state) {
        List<Result.SettingView> views = new ArrayList<>();
        for (Setting setting : Setting.at(state.level())) {
            if (setting == Setting.KEY_HISTORY_BYTES_MAX && !concernsKeys(state)) {
                continue;
            }
            views.add(new Result.SettingView(
                    setting.text(), setting.in(state.settings), setting.min(), setting.max(), used(state, setting)));
        }
        return new Result.Settings(new Revision(state.revision), views);
    }

    /** Otherwise the setting of keys is not listed. It would enter every backup, which the releases could not restore. */
    private static boolean concernsKeys(State state) {
        return !state.keys.spaces().isEmpty()
                || state.settings.keyHistoryBytesMax() != Settings.KEY_HISTORY_BYTES_DEFAULT;
    }

    private static OptionalLong used(State state, Setting setting) {
        return switch (setting) {
            case NAMESPACES_MAX -> OptionalLong.of(state.elements.namespaceCount());
            case ELEMENTS_MAX ->
                OptionalLong.of(state.elements.namespaces().stream()
                        .mapToLong(state.elements::count)
                        .max()
                        .orElse(0));
            case STATE_BYTES_MAX -> OptionalLong.of(state.bytes());
            case SESSIONS_MAX -> OptionalLong.of(state.sessions.count());
            case KEY_HISTORY_BYTES_MAX ->
                OptionalLong.of(state.keys.spaces().stream()
                        .mapToLong(space -> space.history().bytes())
                        .max()
                        .orElse(0));
            case VALUE_BYTES_MAX,
                    OWNED_MAX,
                    WAITERS_MAX,
                    ANSWERS_MAX,
                    ANSWER_BYTES_MAX,
                    EVENTS_MAX,
                    EVENT_BYTES_MAX,
                    NAMESPACES_BY_USE,
                    IDENTITY_RATE,
                    IDENTITY_BURST,
                    SESSION_RATE,
                    SESSION_BURST,
                    PATH_RATE,
                    PATH_BURST,
                    SESSION_IN_FLIGHT_MAX -> OptionalLong.empty();
        };
    }
}
