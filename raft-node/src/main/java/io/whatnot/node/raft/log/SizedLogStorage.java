package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A JRaft log that tracks the total size of its entries. The size triggers snapshots and the refusal of requests. */
public interface SizedLogStorage extends LogStorage {
    /** The approximate overhead of an entry, in addition to its data. */
    int ENTRY_BYTES = 150;

    /** About how many bytes the entries take. */
    long bytes();

    @Override
    @Deprecated
    default long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    default boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** The data of the entries after an index, without configurations. The iterator throws if an entry is gone. */
    default Iterator<ByteString> dataAfter(long index) {
        return LongStream.rangeClosed(index + 1, getLastLogIndex())
                .mapToObj(each -> Objects.requireNonNull(getEntry(each), () -> "entry " + each + " is gone"))
                .filter(entry -> entry.getType() == EntryType.ENTRY_TYPE_DATA)
                .map(entry -> ByteString.copyFrom(entry.getData().duplicate()))
                .iterator();
    }

    /** About how many bytes an entry takes. */
    static int bytes(LogEntry entry) {
        return ENTRY_BYTES + (entry.getData() == null ? 0 : entry.getData().capacity());
    }

    /** Passes the configurations among these entries to a listener, in order, until it refuses one. */
    static boolean acceptsConfigurations(Predicate<Voters> listener, List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION && !listener.test(voters(entry))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the configuration that a configuration entry contains. */
    static Voters voters(LogEntry entry) {
        return new Voters(
                entry.getId().getTerm(),
                entry.getId().getIndex(),
                names(entry.getPeers()),
                names(entry.getOldPeers()),
                names(entry.getLearners()));
    }

    /** The members of a configuration entry as text. */
    static List<String> names(@Nullable Collection<PeerId> peers) {
        return peers == null ? List.of() : peers.stream().map(PeerId::toString).toList();
    }
}
