package io.whatnot.client.internal.connection;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import java.util.stream.Collectors;

/**
 * Describes a request in the user's terms, such as "put /orders/42 in shop", for messages that begin with "could not".
 */
public final class RequestText {
    private RequestText() {}

    public static String of(Command command) {
        if (command instanceof ElementCommand change) {
            return of(change);
        } else if (command instanceof LeaseCommand lease) {
            return of(lease);
        } else if (command instanceof Transaction transaction) {
            return "run the transaction in " + transaction.namespace();
        } else if (command instanceof NamespaceCommand change) {
            return (change instanceof NamespaceCommand.Drop ? "drop namespace " : "create namespace ")
                    + change.namespace();
        } else if (command instanceof PoolCommand change) {
            String what = change instanceof PoolCommand.Create
                    ? "create"
                    : change instanceof PoolCommand.Resize ? "resize" : "remove";
            return what + " the pool at " + at(change.path(), change.namespace());
        } else if (command instanceof PruneCommand change) {
            String what = change instanceof PruneCommand.Touch
                    ? "touch "
                    : change instanceof PruneCommand.SetPolicy
                            ? "set the prune policy of "
                            : "remove the prune policy of ";
            return what + at(change.path(), change.namespace());
        } else if (command instanceof SessionCommand session) {
            return of(session);
        } else if (command instanceof AdminCommand change) {
            return of(change);
        } else if (command instanceof AccessCommand change) {
            return of(change);
        }
        throw new AssertionError("clients don't send " + command);
    }

    private static String of(ElementCommand change) {
        String place = at(change.path(), change.namespace());
        if (change instanceof ElementCommand.Put) {
            return "put " + place;
        } else if (change instanceof ElementCommand.PutKey) {
            return "put a key below " + place;
        } else if (change instanceof ElementCommand.Register) {
            return "register " + place;
        } else if (change instanceof ElementCommand.RegisterUnique) {
            return "register a child of " + place;
        }
        return "delete " + place;
    }

    private static String of(LeaseCommand command) {
        if (command instanceof LeaseCommand.Acquire acquire) {
            return (acquire.isClaim() ? "claim " : "lock ")
                    + acquire.targets().stream().map(Target::toString).collect(Collectors.joining(" and "))
                    + " in " + acquire.namespace();
        } else if (command instanceof LeaseCommand.Renew renew) {
            return "renew lease " + renew.lease();
        } else if (command instanceof LeaseCommand.Adopt adopt) {
            return "report that cached lease " + adopt.lease() + " is in use";
        } else if (command instanceof LeaseCommand.Release release) {
            return "release lease " + release.lease();
        }
        return "cancel a request for a lease";
    }

    private static String of(SessionCommand command) {
        if (command instanceof SessionCommand.Open) {
            return "open a session";
        } else if (command instanceof SessionCommand.Reclaim) {
            return "reclaim the session";
        }
        return command instanceof SessionCommand.Heartbeat ? "keep the session alive" : "close the session";
    }

    private static String of(AdminCommand command) {
        if (command instanceof AdminCommand.Revoke revoke) {
            return "revoke lease " + revoke.lease();
        } else if (command instanceof AdminCommand.EndSession end) {
            return "end session " + end.session();
        } else if (command instanceof AdminCommand.DropNamespace drop) {
            return "drop namespace " + drop.namespace() + " by force";
        } else if (command instanceof AdminCommand.RaiseLevel raise) {
            return "raise the feature level to " + raise.level();
        } else if (command instanceof AdminCommand.EndRecovery) {
            return "end the recovery";
        } else if (command instanceof AdminCommand.RaiseEpoch raise) {
            return "raise the tokens to epoch " + raise.epoch();
        } else if (command instanceof AdminCommand.ChangeMembers) {
            return "change the members of the cluster";
        } else if (command instanceof AdminCommand.SwitchDeadlockBreak change) {
            return "change the deadlock detection of " + change.namespace();
        }
        return "change the settings of the cluster";
    }

    private static String of(AccessCommand command) {
        if (command instanceof AccessCommand.AddPermission add) {
            return "add a permission to role " + add.role();
        } else if (command instanceof AccessCommand.RemovePermission remove) {
            return "remove a permission from role " + remove.role();
        } else if (command instanceof AccessCommand.RemoveRole remove) {
            return "remove role " + remove.role();
        } else if (command instanceof AccessCommand.GrantRole grant) {
            return "give user " + grant.user() + " role " + grant.role();
        } else if (command instanceof AccessCommand.RevokeRole revoke) {
            return "revoke role " + revoke.role() + " from user " + revoke.user();
        } else if (command instanceof AccessCommand.SetPassword set) {
            return "change the password of user " + set.user();
        }
        return "remove a user";
    }

    public static String of(Query query) {
        if (query instanceof Query.Get get) {
            return "get " + at(get.path(), get.namespace());
        } else if (query instanceof Query.Closest closest) {
            return "find the closest element to " + at(closest.path(), closest.namespace());
        } else if (query instanceof Query.List list) {
            return "list " + at(list.path(), list.namespace());
        } else if (query instanceof Query.Locks locks) {
            return "list the locks at " + at(locks.path(), locks.namespace());
        } else if (query instanceof Query.Waits waits) {
            return "list the waits at " + at(waits.path(), waits.namespace());
        } else if (query instanceof Query.Pool pool) {
            return "describe the pool for " + at(pool.path(), pool.namespace());
        } else if (query instanceof Query.Pools pools) {
            return "list the pools in " + pools.namespace();
        } else if (query instanceof Query.PrunePolicies policies) {
            return "list the prune policies in " + policies.namespace();
        } else if (query instanceof Query.KeysWithoutPath keys) {
            return "list the keys without a path in " + keys.namespace();
        } else if (query instanceof Query.Sessions) {
            return "list the sessions";
        } else if (query instanceof Query.SessionTrace trace) {
            return "describe session " + trace.session();
        }
        if (query instanceof Query.WhoAmI) {
            return "find out this client's user";
        } else if (query instanceof Query.Explain explain) {
            return "check the permissions at " + at(explain.path(), explain.namespace());
        } else if (query instanceof Query.Users) {
            return "list the users";
        } else if (query instanceof Query.Roles) {
            return "list the roles";
        }
        return query instanceof Query.Settings ? "list the settings of the cluster" : "list the namespaces";
    }

    private static String at(AbsolutePath path, String namespace) {
        return path + " in " + namespace;
    }
}
