package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/**
 * Operator commands, which act on the resources of other clients. Without access control, a node accepts them only from
 * its own machine. Resources that these commands end have the cause ADMIN.
 */
@Internal
public sealed interface AdminCommand extends Command {
    /** The maximum number of settings in one change. */
    int SETTINGS_MAX = 64;

    /**
     * Revokes a lease, or removes a waiting request from its queue. The holder of the lease gets LEASE_LOST, and the
     * next request in the queue is granted. Fails with LEASE_LOST if there is no such lease or request.
     *
     * @param lease the lease or waiting request, in any session
     * @param onlyWaiting whether it fails with CONDITION_FAILED if the request has been granted
     */
    record Revoke(LeaseId lease, boolean onlyWaiting) implements AdminCommand {
        public Revoke {
            Rules.between("session", lease.session(), 1, Long.MAX_VALUE);
            Rules.between("lease", lease.sequence(), 1, Long.MAX_VALUE);
        }

        /** For a lease or a request. */
        public Revoke(LeaseId lease) {
            this(lease, false);
        }

        @Override
        public int minLevel() {
            return onlyWaiting ? FeatureLevel.FIFTEENTH : AdminCommand.super.minLevel();
        }
    }

    /**
     * Ends a session and everything it owns. INVALID_ARGUMENT if there is no such session.
     *
     * @param session the session id
     */
    record EndSession(long session) implements AdminCommand {
        public EndSession {
            Rules.between("session", session, 1, Long.MAX_VALUE);
        }
    }

    /**
     * Removes a namespace and its contents, even if clients hold locks in it. These clients get LEASE_LOST.
     *
     * @param namespace the namespace name
     */
    record DropNamespace(String namespace) implements AdminCommand {
        public DropNamespace {
            Rules.namespace(namespace);
        }
    }

    /**
     * Changes settings atomically. Existing resources stay, even if they exceed a lowered limit.
     *
     * @param settings at least one setting, without duplicates
     */
    record ChangeSettings(List<Setting> settings) implements AdminCommand {
        public ChangeSettings {
            settings = List.copyOf(settings);
            Rules.between("number of settings", settings.size(), 1, SETTINGS_MAX);
            if (settings.stream().map(Setting::name).distinct().count() < settings.size()) {
                throw new IllegalArgumentException("settings " + settings + " contain the same name twice");
            }
        }

        @Override
        public int minLevel() {
            return settings.stream()
                    .mapToInt(setting -> FeatureLevel.ofSetting(setting.name()))
                    .max()
                    .orElseThrow();
        }
    }

    /**
     * Switches deadlock breaking on (the default) or off for a namespace. When it is off, deadlocked requests wait
     * until their deadlines. A deadlock that spans namespaces is broken if any of them has it on. Switching it on fails
     * the youngest request of each existing deadlock. The command creates a revision if it changes anything. Fails with
     * NO_SUCH_NAMESPACE if the namespace does not exist.
     *
     * @param namespace the namespace name
     * @param on whether the cluster breaks deadlocks
     */
    record SwitchDeadlockBreak(String namespace, boolean on) implements AdminCommand {
        public SwitchDeadlockBreak {
            Rules.namespace(namespace);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.NAMESPACE_SETTINGS;
        }
    }

    /**
     * Raises the feature level. Lowering it fails with INVALID_ARGUMENT. Unless all nodes report that they support the
     * level, the leader refuses the command with UNSUPPORTED before it reaches the log. A node stops if it finds an
     * unsupported level in the log.
     *
     * @param level see {@link FeatureLevel}
     */
    record RaiseLevel(int level) implements AdminCommand {
        /** An upper bound that no real feature level will reach. */
        public static final int LEVEL_MAX = 1_000_000;

        public RaiseLevel {
            Rules.between("feature level", level, FeatureLevel.FIRST, LEVEL_MAX);
        }
    }

    /**
     * Ends a recovery now, although clients may still count on leases that the cluster has forgotten. Sessions that have
     * not reported their leases end. Has no effect if the cluster is not recovering.
     */
    record EndRecovery() implements AdminCommand {
        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /**
     * Begins an epoch without a recovery, so that later tokens exceed those of another cluster. Sessions and leases
     * stay. It has no effect if the cluster has reached the epoch, and fails with RECOVERING during a recovery. The
     * leader proposes it only once its term, or the record of an elastic cluster, has reached the epoch. So a later loss
     * of state begins a higher one.
     *
     * @param epoch 1 to {@link Revision#RAISED_EPOCH_MAX}
     */
    record RaiseEpoch(long epoch) implements AdminCommand {
        public RaiseEpoch {
            Rules.between("epoch", epoch, 1, Revision.RAISED_EPOCH_MAX);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /** The kinds of membership change. */
    enum MemberAction {
        /** Adds the node as a learner, and promotes it to a voter when it has caught up. */
        ADD,
        /** Adds the node as a learner, which replicates all data and serves clients, but does not vote. */
        ADD_LEARNER,
        /** A learner becomes a voter, when it has caught up. */
        PROMOTE,
        /** Removes the node from the cluster. */
        REMOVE,
        /** Replaces the node with another node, which becomes a voter. */
        REPLACE,
        /** Transfers leadership to the node. */
        TRANSFER
    }

    /**
     * Changes the membership or the leader. This command is never in the log: the leader passes it to the consensus
     * layer, and answers when the change is committed. It succeeds if the change is already in effect. It fails with
     * RATE_LIMITED if the change is not possible now, and with TIMEOUT if the outcome is unknown.
     *
     * @param action the kind of change
     * @param member the member's name or its Raft address (host:port); a new member must be given by address
     * @param other for REPLACE, the replacement, in the same format; otherwise empty
     */
    record ChangeMembers(MemberAction action, String member, String other) implements AdminCommand {
        /** The maximum length of a member's name or address, in characters. */
        public static final int MEMBER_MAX = 300;

        public ChangeMembers {
            Rules.text("member", member, MEMBER_MAX);
            Rules.text("other member", other, MEMBER_MAX);
            if (member.isEmpty()) {
                throw new IllegalArgumentException("member is empty; name one, or the host:port where nodes reach it");
            }
            if ((action == MemberAction.REPLACE) == other.isEmpty()) {
                throw new IllegalArgumentException(
                        action == MemberAction.REPLACE
                                ? "REPLACE needs a replacement for " + member
                                : action + " takes only one member, but also names " + other);
            }
        }
    }

    /**
     * A setting and its new value.
     *
     * @param name its name
     * @param value the new value; 1 or 0 for an on/off setting
     */
    record Setting(String name, long value) {
        private static final int NAME_MAX = 64;

        public Setting {
            Rules.text("name of a setting", name, NAME_MAX);
        }

        /** {@code name=value}. */
        @Override
        public String toString() {
            return name + "=" + value;
        }
    }
}
