package io.whatnot.core.engine.base;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.ReplicatedLog.StoredUsers;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses all clients until access control has started, if this node's settings enable it. Before that, the state has
 * no users. After a loss of memory, it also refuses them while the state's users are in doubt.
 */
public final class AccessGate {
    private volatile @Nullable AccessMemory memory;

    /** Requires access control for the cluster from now on. */
    public void require(AccessMemory remembered) {
        memory = remembered;
    }

    /** The source of the initial users and roles; null if this node's settings do not enable access control. */
    public @Nullable AccessMemory memory() {
        return memory;
    }

    /** Whether clients must be refused because access control is required but has not started. */
    public boolean isClosed(State state) {
        return memory != null && (!state.access().isOn() || state.access().isInDoubt());
    }

    /** Tells the memory of a state's users. */
    public void remember(State state) {
        AccessMemory remembering = memory;
        Access access = state.access();
        if (remembering != null && access.isOn()) {
            remembering.changed(access, access.revision() != 0 ? access.revision() : state.revision());
        }
    }

    /** The answer to a leader that asks for this node's users. */
    public StoredUsers storedUsers(String node) {
        AccessMemory remembering = memory;
        UserList list = remembering == null ? null : remembering.remembered();
        return list == null
                ? StoredUsers.of(node, ByteString.EMPTY, 0)
                : StoredUsers.of(node, list.encode(), list.writtenMillis());
    }

    /**
     * Holds back the answer to a command that takes rights away, until this node has the change on disk. So the change
     * survives even if all nodes lose their memory right after the answer.
     */
    public Answer.Sink durably(Command command, Supplier<State> state, Answer.Sink sink) {
        AccessMemory remembering = memory;
        if (remembering == null || !mayTakeRights(command)) {
            return sink;
        }
        return answer -> {
            if (answer.result() instanceof Result.Done) {
                remember(state.get());
                remembering.afterWriting(() -> sink.answer(answer));
            } else {
                sink.answer(answer);
            }
        };
    }

    /** The other commands need not wait for the disk, which keeps a restore of many users fast. */
    private static boolean mayTakeRights(Command command) {
        return command instanceof AccessCommand.AddPermission add
                ? !add.permission().allowed()
                : command instanceof AccessCommand && !(command instanceof AccessCommand.GrantRole);
    }
}
