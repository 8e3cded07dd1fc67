package io.whatnot.node.raft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.ReplicatedLog.StoredUsers;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.LevelRequest;
import io.whatnot.node.raft.v1.RaftMessages.LevelResponse;
import io.whatnot.node.raft.v1.RaftMessages.UsersOfNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exchanges the lists of users that nodes keep outside their state. The question is a field of {@link LevelRequest}. */
final class UserLists {
    private static final long ANSWER_MILLIS = 2_000;

    private final String self;
    private final Supplier<List<String>> voters;
    private final Supplier<ReplicatedLog.@Nullable Listener> engine;
    private final RaftRpcClient client;

    UserLists(
            String self,
            Supplier<List<String>> voters,
            Supplier<ReplicatedLog.@Nullable Listener> engine,
            RaftRpcClient client) {
        this.self = self;
        this.voters = voters;
        this.engine = engine;
        this.client = client;
    }

    /** Reports the list of every other voter, or the reason why it is unknown. */
    void ask(Consumer<List<StoredUsers>> told) {
        List<CompletableFuture<StoredUsers>> asked = voters.get().stream()
                .filter(voter -> !voter.equals(self))
                .map(this::ask)
                .toList();
        CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenRun(() ->
                        told.accept(asked.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<StoredUsers> ask(String voter) {
        CompletableFuture<StoredUsers> asked = new CompletableFuture<>();
        try {
            client.invokeAsync(
                    PeerIds.of(voter).getEndpoint(),
                    LevelRequest.newBuilder().setUsers(true).build(),
                    new InvokeContext(),
                    (response, failure) -> asked.complete(read(voter, response, failure)),
                    ANSWER_MILLIS);
        } catch (RemotingException e) {
            asked.complete(read(voter, null, e));
        }
        return asked;
    }

    static StoredUsers read(String voter, @Nullable Object response, @Nullable Throwable failure) {
        if (!(response instanceof LevelResponse answer)) {
            return StoredUsers.unknown(
                    voter, failure == null ? "unexpected answer" : String.valueOf(failure.getMessage()), true);
        }
        UsersOfNode users = answer.getUsers();
        return users.getStarting()
                ? StoredUsers.unknown(voter, "it is starting", true)
                : StoredUsers.of(voter, users.getList(), users.getWrittenMillis());
    }

    /** This node's answer. */
    UsersOfNode own() {
        ReplicatedLog.Listener listener = engine.get();
        if (listener == null) {
            return UsersOfNode.newBuilder().setStarting(true).build();
        }
        StoredUsers users = listener.storedUsers();
        return UsersOfNode.newBuilder()
                .setList(users.list())
                .setWrittenMillis(users.writtenMillis())
                .build();
    }
}
