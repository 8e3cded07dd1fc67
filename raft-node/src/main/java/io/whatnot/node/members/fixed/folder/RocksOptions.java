package io.whatnot.node.members.fixed.folder;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.WALRecoveryMode;

/**
 * The RocksDB options for logs, which JRaft takes for the whole process. A crash may truncate the last record, which
 * was then never acknowledged. Any other corruption must be reported, not skipped.
 */
final class RocksOptions {
    private static final long MIB = 1 << 20;

    private static final RocksOptions REGISTERED = new RocksOptions();

    private RocksOptions() {
        DBOptions options = StorageOptionsFactory.getDefaultRocksDBOptions();
        options.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setMaxTotalWalSize(256 * MIB)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(4);
        ColumnFamilyOptions families = StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions();
        families.setWriteBufferSize(32 * MIB).setMaxWriteBufferNumber(3);
        StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, options);
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, families);
    }

    /** Registers the options once. Call it after loading RocksDB's library and before opening the first log. */
    static RocksOptions register() {
        return REGISTERED;
    }
}
