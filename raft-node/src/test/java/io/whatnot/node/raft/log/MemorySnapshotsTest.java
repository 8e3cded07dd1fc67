package io.whatnot.node.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.core.state.image.ImageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemorySnapshotsTest {
    private static final Endpoint SELF = new Endpoint("127.0.0.1", 1);
    private static final long TERM = 3;

    private final Machine machine = new Machine().found(FeatureLevel.NEWEST);
    private final Client ann = machine.open("ann");
    private final MemoryLogStorage log = new MemoryLogStorage(voters -> true);
    private final MemorySnapshots leader = new MemorySnapshots(log);
    private final SnapshotStorage storage = leader.storage(SELF, new RaftOptions(), FeatureLevel.NEWEST);
    private final MemorySnapshots follower = new MemorySnapshots(new MemoryLogStorage(voters -> true));

    @AfterEach
    void drop() {
        leader.drop();
    }

    private long append(EntryType type, String... peers) {
        LogEntry entry = new LogEntry(type);
        entry.setId(new LogId(log.getLastLogIndex() + 1, TERM));
        entry.setPeers(Arrays.stream(peers).map(PeerId::parsePeer).toList());
        log.appendEntries(List.of(entry));
        return entry.getId().getIndex();
    }

    /** Applies this many entries, each of which adds 50 kB to the state. */
    private void write(int count) {
        for (int i = 0; i < count; i++) {
            long index = append(EntryType.ENTRY_TYPE_DATA);
            ann.put("/" + index, Long.toString(index % 10).repeat(50_000));
            leader.applied(index, TERM, machine.state());
        }
    }

    private void takeSnapshot() {
        SnapshotMeta meta = SnapshotMeta.newBuilder()
                .setLastIncludedIndex(log.getLastLogIndex())
                .setLastIncludedTerm(TERM)
                .addPeers("127.0.0.1:1")
                .build();
        leader.save(machine.state(), meta, storage.create(), () -> true);
    }

    @SuppressWarnings("unchecked")
    private SnapshotCopier fetch(SnapshotReader offered, int levelMax, UnaryOperator<GetFileResponse> network)
            throws InterruptedException {
        SnapshotCopierOptions options = new SnapshotCopierOptions();
        options.setRaftClientService((RaftClientService) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftClientService.class}, (proxy, method, arguments) -> {
                    RpcResponseClosure<GetFileResponse> done = (RpcResponseClosure<GetFileResponse>) arguments[3];
                    if (FileService.getInstance().handleGetFile((GetFileRequest) arguments[1], null)
                                    instanceof GetFileResponse chunk
                            && chunk.getErrorResponse().getErrorCode() == 0) {
                        done.setResponse(network.apply(chunk));
                        done.run(Status.OK());
                    } else {
                        done.run(new Status(RaftError.ENOENT, "refused"));
                    }
                    return new CompletableFuture<>();
                }));
        SnapshotCopier copier = follower.storage(SELF, new RaftOptions(), levelMax)
                .startToCopyFrom(offered.generateURIForCopy(), options);
        copier.join();
        return copier;
    }

    private SnapshotCopier fetch(SnapshotReader offered) throws InterruptedException {
        return fetch(offered, FeatureLevel.NEWEST, chunk -> chunk);
    }

    private static byte[] image(State state) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(state, image);
        return image.toByteArray();
    }

    @Test
    void aMemberGetsTheCurrentStateWithTheMembersAtItsPosition() throws Exception {
        write(2);
        assertThat(storage.open()).as("the log is complete").isNull();
        takeSnapshot();
        append(EntryType.ENTRY_TYPE_CONFIGURATION, "127.0.0.1:1", "127.0.0.1:2");
        write(20);
        long position = log.getLastLogIndex();
        append(EntryType.ENTRY_TYPE_CONFIGURATION, "127.0.0.1:3");
        State offered = machine.state();

        SnapshotReader snapshot = storage.open();
        write(1);
        SnapshotReader received = fetch(snapshot).getReader();

        assertThat(SnapshotFiles.voters(received.load()))
                .isEqualTo(new Voters(TERM, position, List.of("127.0.0.1:1", "127.0.0.1:2"), List.of()));
        assertThat(image(follower.load(received, FeatureLevel.NEWEST))).isEqualTo(image(offered));
        assertThat(follower.latest()).isEqualTo(received.load());
    }

    @Test
    void anEntryThatIsNotInTheLogYetIsInNoSnapshot() {
        write(1);
        takeSnapshot();
        leader.applied(2, TERM, machine.state());

        assertThat(storage.open().load().getLastIncludedIndex()).isEqualTo(1);
    }

    @Test
    void chunksCanBeRequestedAgainAndInAnyOrder() throws Exception {
        write(20);
        takeSnapshot();
        byte[] whole = image(machine.state());
        OutgoingSnapshot snapshot = (OutgoingSnapshot) storage.open();

        for (int offset : new int[] {0, 1_000, 1_000, 700_001, 5, whole.length - 1_000, whole.length - 10}) {
            ByteBufferCollector into = ByteBufferCollector.allocate();
            int read = snapshot.readFile(into, SnapshotFiles.IMAGE, offset, 1_000);

            int end = Math.min(offset + 1_000, whole.length);
            assertThat(into.getBuffer().flip()).isEqualTo(ByteBuffer.wrap(whole, offset, end - offset));
            assertThat(read).isEqualTo(end - offset < 1_000 ? OutgoingSnapshot.EOF : 1_000);
        }
    }

    @Test
    void aDamagedSnapshotIsRefusedWithAnErrorThatDoesNotStopTheNode() throws Exception {
        write(20);
        takeSnapshot();

        SnapshotCopier copier = fetch(storage.open(), FeatureLevel.NEWEST, chunk -> {
            byte[] bytes = chunk.getData().toByteArray();
            if (bytes.length > 100_000) {
                bytes[90_000] ^= 1;
            }
            return chunk.toBuilder().setData(ByteString.copyFrom(bytes)).build();
        });

        assertThat(copier.getRaftError()).isEqualTo(RaftError.EAGAIN);
        assertThat(copier.getReader()).isNull();
    }

    @Test
    void aSnapshotOfANewerLevelFailsWhenItIsLoaded() throws Exception {
        write(1);
        takeSnapshot();

        SnapshotReader received =
                fetch(storage.open(), FeatureLevel.NEWEST - 1, chunk -> chunk).getReader();

        assertThatThrownBy(() -> follower.load(received, FeatureLevel.NEWEST - 1))
                .isInstanceOf(UnsupportedLevelException.class);
    }

    @Test
    void aLargeTransferEndsWhenTheLogNoLongerContinuesIt() throws Exception {
        write(200);
        takeSnapshot();
        SnapshotReader slow = storage.open();
        slow.generateURIForCopy();

        write(1);
        takeSnapshot();
        assertThat(fetch(slow).isOk()).isTrue();

        write(1);
        takeSnapshot();
        assertThat(fetch(slow).getRaftError()).isEqualTo(RaftError.EAGAIN);
        assertThat(fetch(storage.open()).isOk()).isTrue();
    }
}
