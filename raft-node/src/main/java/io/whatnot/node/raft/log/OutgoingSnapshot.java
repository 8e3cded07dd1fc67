package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.state.State;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves a state to one member as the {@link SnapshotFiles} of a snapshot, which it produces while they are fetched. */
final class OutgoingSnapshot extends MemorySnapshotReader implements FileReader {
    private final Endpoint self;
    private final long stateBytes;

    /** Null once the transfer is over. */
    private volatile @Nullable State state;

    /** Its number in JRaft's service for files; 0 until it is offered. */
    private volatile long id;

    private volatile @Nullable ImageStream image;

    /** How much of the image has been read. Guarded by this object, which the end of a transfer must not wait for. */
    private long position;

    OutgoingSnapshot(SnapshotMeta meta, State state, Endpoint self) {
        super(meta);
        this.state = state;
        this.stateBytes = state.bytes();
        this.self = self;
    }

    /** For a JRaft node that starts again with this snapshot. */
    @Override
    State state() {
        return Objects.requireNonNull(state);
    }

    long stateBytes() {
        return stateBytes;
    }

    boolean isOver() {
        return state == null;
    }

    @Override
    public String generateURIForCopy() {
        if (id == 0) {
            id = FileService.getInstance().addReader(this);
        }
        return REMOTE_SNAPSHOT_URI_SCHEME + self + "/" + id;
    }

    @Override
    public int readFile(ByteBufferCollector into, String name, long offset, long wanted) throws IOException {
        int length = (int) Math.min(wanted, Integer.MAX_VALUE);
        byte[] bytes = switch (name) {
            case JRAFT_SNAPSHOT_META_FILE -> part(listOfFiles(), offset, length);
            case SnapshotFiles.POSITION -> part(SnapshotFiles.position(load()), offset, length);
            case SnapshotFiles.IMAGE -> partOfImage(offset, length);
            default -> throw new FileNotFoundException(name);
        };
        into.put(bytes);
        return bytes.length < length ? EOF : length;
    }

    private byte[] listOfFiles() {
        LocalSnapshotPbMeta.Builder list = LocalSnapshotPbMeta.newBuilder().setMeta(load());
        for (String name : SnapshotFiles.NAMES) {
            list.addFiles(
                    LocalSnapshotPbMeta.File.newBuilder().setName(name).setMeta(LocalFileMeta.getDefaultInstance()));
        }
        return list.build().toByteArray();
    }

    private static byte[] part(byte[] file, long offset, int length) throws IOException {
        InputStream in = new ByteArrayInputStream(file);
        in.skipNBytes(offset);
        return in.readNBytes(length);
    }

    /** A member that repeats a request gets the same bytes, because equal states have equal images. */
    private synchronized byte[] partOfImage(long offset, int length) throws IOException {
        ImageStream in = image;
        if (in == null || offset < position) {
            closeImage();
            in = new ImageStream(stateUnlessOver());
            image = in;
            position = 0;
        }
        try {
            stateUnlessOver(); // the transfer may have ended before it could see the new stream
            in.skipNBytes(offset - position);
            byte[] bytes = in.readNBytes(length);
            position = offset + bytes.length;
            return bytes;
        } catch (IOException e) {
            closeImage();
            throw e;
        }
    }

    private State stateUnlessOver() throws IOException {
        State sent = state;
        if (sent == null) {
            throw new IOException("the transfer of the snapshot is over");
        }
        return sent;
    }

    private void closeImage() {
        ImageStream in = image;
        image = null;
        if (in != null) {
            in.close();
        }
    }

    /** Ends the transfer and frees its state. The member's next request fails, and JRaft then offers another snapshot. */
    @Override
    public void close() {
        FileService.getInstance().removeReader(id);
        state = null;
        closeImage();
    }
}
