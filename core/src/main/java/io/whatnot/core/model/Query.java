package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.Nullable;

/** A read request. Reads change nothing, wait for no lock, and are answered from one revision. */
@Internal
public sealed interface Query {
    /** The maximum number of elements in a page. */
    int PAGE_MAX = 1_000;

    /**
     * One element: {@link Result.Found}.
     *
     * @param namespace the namespace
     * @param path the path of the element
     */
    record Get(String namespace, AbsolutePath path) implements Query {
        public Get {
            Rules.namespace(namespace);
        }
    }

    /**
     * The deepest registered element on the way from the root to the path: {@link Result.Found}. It is empty only if
     * the user may read none of them.
     *
     * @param namespace the namespace
     * @param path the path to look up
     */
    record Closest(String namespace, AbsolutePath path) implements Query {
        public Closest {
            Rules.namespace(namespace);
        }
    }

    /**
     * A page of the registered elements below a path, in the order of paths: {@link Result.Page}. All pages of a listing
     * are from one revision. Request the first page with view 0, and the others with the returned view, on the same
     * node.
     *
     * @param namespace the namespace
     * @param path the path whose children or descendants are listed
     * @param recursive everything below, or only the children
     * @param values whether to return values; otherwise they are {@link Value#NONE}
     * @param after the last path of the previous page; {@code path} itself for the first page
     * @param limit the maximum page size, 1 to 1,000; large values shorten the page
     * @param view 0, or the view of the listing's first page
     */
    record List(
            String namespace,
            AbsolutePath path,
            boolean recursive,
            boolean values,
            AbsolutePath after,
            int limit,
            long view)
            implements Query {
        public List {
            Rules.namespace(namespace);
            Rules.between("limit", limit, 1, PAGE_MAX);
            if (!after.startsWith(path)) {
                throw new IllegalArgumentException("after is " + after + ", which is not below " + path);
            }
        }
    }

    /**
     * A page of the keys that have no path, and that {@link List} therefore leaves out: {@link Result.Keyed} with {@link
     * KeyResult.Found}. Pages may have different revisions.
     *
     * @param namespace the key namespace
     * @param after the key that the last page ended with; {@link Key#EMPTY} for the first page
     */
    record KeysWithoutPath(String namespace, Key after) implements Query {
        public KeysWithoutPath {
            Rules.namespace(namespace);
        }
    }

    /** All namespaces: {@link Result.Namespaces}. */
    record Namespaces() implements Query {}

    /**
     * The leases and waiting requests that affect a path, including those of the pool that serves it:
     * {@link Result.Locks}.
     *
     * @param namespace the namespace
     * @param path the path
     * @param scope whether to match locks that overlap the element only, or any part of its subtree
     * @param limit the maximum number of leases, and of waiting requests, 1 to 1,000; long paths reduce it
     */
    record Locks(String namespace, AbsolutePath path, Scope scope, int limit) implements Query {
        public Locks {
            Rules.namespace(namespace);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * The pool that serves a path, with its claims and waiting requests: {@link Result.Pool}, empty if there is none.
     *
     * @param namespace the namespace
     * @param path the path
     * @param limit the maximum number of claims, and of waiting requests, 1 to 1,000; long paths reduce it
     */
    record Pool(String namespace, AbsolutePath path, int limit) implements Query {
        public Pool {
            Rules.namespace(namespace);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * The sessions, oldest first: {@link Result.Sessions}. Pages may have different revisions. Only administrators
     * see those of other users.
     *
     * @param after the session that the last page ended with; 0 for the first
     * @param limit the maximum page size, 1 to 1,000; long names shorten the page
     */
    record Sessions(long after, int limit) implements Query {
        public Sessions {
            Rules.notNegative("after", after);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * Summaries of a namespace's pools, sorted by path: {@link Result.Pools}. Pages may have different revisions.
     *
     * @param namespace the namespace
     * @param after the path that the last page ended with; null for the first page
     * @param limit the maximum page size, 1 to 1,000; long paths shorten the page
     */
    record Pools(String namespace, @Nullable AbsolutePath after, int limit) implements Query {
        public Pools {
            Rules.namespace(namespace);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * What a session holds and waits for, in all namespaces: {@link Result.SessionTrace}. INVALID_ARGUMENT if there is no such
     * session.
     *
     * @param session the session id
     * @param after the request that the last page ended with; 0 for the first
     * @param limit the maximum page size, 1 to 1,000; long paths shorten the page
     */
    record SessionTrace(long session, long after, int limit) implements Query {
        public SessionTrace {
            Rules.between("session", session, 1, Long.MAX_VALUE);
            Rules.notNegative("after", after);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * A namespace's pruning policies, sorted by path: {@link Result.PrunePolicies}. Pages may have different revisions.
     *
     * @param namespace the namespace
     * @param after the path that the last page ended with; null for the first page
     * @param limit the maximum page size, 1 to 1,000; long paths shorten the page
     */
    record PrunePolicies(String namespace, @Nullable AbsolutePath after, int limit) implements Query {
        public PrunePolicies {
            Rules.namespace(namespace);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * The longest waits in the answering node's history: {@link Result.Waits}. They are those at or below a path, those
     * for a prefix above it, and those for its pool. A wait matches if a part of it is in the range of time.
     *
     * @param namespace the namespace
     * @param path the path
     * @param fromEpochMillis the start of the range, by the node's clock
     * @param toEpochMillis the end of the range; 0 for now
     * @param waitedMillisMin shorter waits are left out
     * @param limit the maximum number of waits, 1 to 1,000; long paths and long queues reduce it
     */
    record Waits(
            String namespace,
            AbsolutePath path,
            long fromEpochMillis,
            long toEpochMillis,
            long waitedMillisMin,
            int limit)
            implements Query {
        public Waits {
            Rules.namespace(namespace);
            Rules.notNegative("from", fromEpochMillis);
            Rules.notNegative("to", toEpochMillis);
            Rules.notNegative("min_waited", waitedMillisMin);
            Rules.between("limit", limit, 1, PAGE_MAX);
            if (toEpochMillis != 0 && toEpochMillis < fromEpochMillis) {
                throw new IllegalArgumentException("to is " + toEpochMillis + ", which is before from, "
                        + fromEpochMillis + "; both are milliseconds since 1970");
            }
        }
    }

    /** The settings of the cluster, and how much of each limit is used: {@link Result.Settings}. */
    record Settings() implements Query {}

    /** The caller's identity as the cluster sees it: {@link Result.Identity}. Needs no permission. */
    record WhoAmI() implements Query {}

    /**
     * The users, by name: {@link Result.Users}. For administrators.
     *
     * @param after the name that the last page ended with; empty for the first
     * @param limit the maximum page size, 1 to 1,000
     */
    record Users(String after, int limit) implements Query {
        public Users {
            Rules.text("after", after, User.NAME_MAX);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * The roles, by name: {@link Result.Roles}. For administrators.
     *
     * @param after the name that the last page ended with; empty for the first
     * @param limit the maximum page size, 1 to 1,000; long paths shorten the page
     */
    record Roles(String after, int limit) implements Query {
        public Roles {
            Rules.text("after", after, Role.NAME_MAX);
            Rules.between("limit", limit, 1, PAGE_MAX);
        }
    }

    /**
     * Whether a user has a right, and which permission decides: {@link Result.Decision}. Only administrators may ask
     * about other users.
     *
     * @param user the user name; empty for the caller
     * @param right the right to check
     * @param namespace the namespace
     * @param path the path in the namespace
     * @param below whether to check all descendants too, as for a prefix lock
     */
    record Explain(String user, Right right, String namespace, AbsolutePath path, boolean below) implements Query {
        public Explain {
            Rules.text("name of the user", user, User.NAME_MAX);
            Rules.namespace(namespace);
        }
    }
}
