package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.ReplicatedLog.Memory;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.core.engine.cache.CacheWrite;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.State;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.tree.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the nodes from running out of memory. The leader refuses commands that grow the state once the state no longer
 * fits into its own heap or a follower's. Every node holds the whole state, so the smallest heap sets the limit.
 *
 * <p>Elements and values are refused first. Sessions, locks, the writes of caches and other additions are refused only when a heap is nearly
 * full, so a cluster that is full of values still serves clients. Commands that free memory are never refused.
 */
public final class MemoryLimit {
    /** The heap usage after garbage collection at which new elements and larger values are refused. */
    static final int ELEMENTS_PERCENT = 80;

    /** The heap usage after garbage collection at which all commands that grow the state are refused. */
    public static final int ALL_PERCENT = 90;

    private final String endpoint;
    private final ReplicatedLog log;
    private final List<NodeLevel> others;

    /** @param others what the other nodes have last reported */
    public MemoryLimit(String endpoint, ReplicatedLog log, List<NodeLevel> others) {
        this.endpoint = endpoint;
        this.log = log;
        this.others = List.copyOf(others);
    }

    /** How many bytes of state fit into the smallest heap that this node knows of. */
    public long stateBytesMax() {
        return nodes().stream()
                .mapToLong(node -> node.memory().stateBytesMax())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private List<NodeLevel> nodes() {
        List<NodeLevel> nodes = new ArrayList<>(others);
        nodes.add(NodeLevel.of(endpoint, 1).withMemory(log.memory()));
        return nodes;
    }

    /** Refuses a command that adds to the state if some node has no memory for it; null if it may go on. */
    public @Nullable Refused refuse(Request request, State state) {
        // The usual case. It needs no search for the command's element, which is slow in a large tree.
        if (allHaveRoomForElements(state)) {
            return null;
        }
        Command command = request.command();
        boolean grows = addsElements(command, state, Viewer.ofSession(state, request.session()));
        if (!grows && addsNothingElse(command)) {
            return null;
        }
        boolean addsElements = grows && CacheWrite.changesIn(command).isEmpty();
        for (NodeLevel node : nodes()) {
            Memory memory = node.memory();
            long most = addsElements ? memory.stateBytesMax() : Memory.withReserve(memory.stateBytesMax());
            if (memory.isKnown() && bytes(state) >= most) {
                return refusal("the state takes " + mebibytes(bytes(state)) + ", and no more than " + mebibytes(most)
                        + " fit into the heap of " + node.node());
            }
            if (memory.usedPercent() >= (addsElements ? ELEMENTS_PERCENT : ALL_PERCENT)) {
                return refusal(node.node() + " uses " + memory.usedPercent() + " % of its heap");
            }
        }
        return null;
    }

    /** Whether new elements fit into all heaps that this node knows of. */
    public boolean allHaveRoomForElements(State state) {
        for (NodeLevel node : others) {
            if (!hasRoomForElements(node.memory(), state)) {
                return false;
            }
        }
        return hasRoomForElements(log.memory(), state);
    }

    private static boolean hasRoomForElements(Memory memory, State state) {
        return bytes(state) < memory.stateBytesMax() && memory.usedPercent() < ELEMENTS_PERCENT;
    }

    /** The history of keys does not count: deleting would not make room if it did. It has a bound of its own. */
    private static long bytes(State state) {
        return state.bytes() - state.keys().historyBytes();
    }

    private static Refused refusal(String why) {
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "the cluster has no memory left: " + why + ". Delete elements, or give the nodes more heap (-Xmx)");
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** Whether the command creates an element or makes a value larger. */
    private static boolean addsElements(Command command, State state, Viewer viewer) {
        if (command instanceof Transaction transaction) {
            return Stream.concat(transaction.then().stream(), transaction.otherwise().stream())
                    .anyMatch(operation -> operation instanceof Transaction.Operation.Change change
                            && addsElements(change.command(), state, viewer));
        }
        if (command instanceof KeyCommand.Write write) {
            return putsKeys(write.operation());
        }
        if (command instanceof ElementCommand.Register register) {
            return find(state, viewer, register) == null;
        }
        if (command instanceof ElementCommand.Put put) {
            Element before = find(state, viewer, put);
            return before == null || before.value().size() < put.value().size();
        }
        return command instanceof ElementCommand.RegisterUnique || command instanceof ElementCommand.PutKey;
    }

    /** Every put adds to the history. */
    private static boolean putsKeys(KeyOperation operation) {
        return operation instanceof KeyOperation.Branch branch
                ? Stream.concat(branch.then().stream(), branch.otherwise().stream())
                        .anyMatch(MemoryLimit::putsKeys)
                : operation instanceof KeyOperation.Put;
    }

    /** The refusal must not tell a user without the right whether an element exists, or how large it is. */
    private static @Nullable Element find(State state, Viewer viewer, ElementCommand command) {
        return viewer.mayWrite(command.namespace(), command.path())
                ? Trees.get(state, command.namespace(), command.path())
                : null;
    }

    /**
     * Whether the command adds nothing but elements, or so little that it may run in a full cluster: an operator needs
     * users, settings and pruning policies to make room. Any other command counts as adding, also one that is new.
     */
    private static boolean addsNothingElse(Command command) {
        return command instanceof ElementCommand
                || command instanceof Transaction
                || command instanceof KeyCommand.Write
                || command instanceof KeyCommand.KeepAlive
                || command instanceof KeyCommand.Revoke
                || command instanceof KeyCommand.Compact
                || command instanceof SessionCommand.Heartbeat
                || command instanceof SessionCommand.Close
                || command instanceof SessionCommand.Reclaim
                || command instanceof LeaseCommand.Renew
                || command instanceof LeaseCommand.Adopt
                || command instanceof LeaseCommand.Release
                || command instanceof LeaseCommand.Cancel
                || command instanceof NamespaceCommand.Drop
                || command instanceof PoolCommand.Resize
                || command instanceof PoolCommand.Remove
                || command instanceof PruneCommand
                || command instanceof AccessCommand
                || command instanceof AdminCommand;
    }
}
