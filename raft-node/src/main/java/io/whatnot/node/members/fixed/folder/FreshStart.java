package io.whatnot.node.members.fixed.folder;

import io.whatnot.core.engine.base.ReplicatedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@code --fresh}: erases a data folder, once. The new metadata keeps only an epoch that the old cluster has
 * not exceeded. The bootstrap begins the new cluster above it, so that tokens keep growing.
 */
final class FreshStart {
    private static final Logger LOG = LoggerFactory.getLogger(FreshStart.class);

    /** The file in which access control keeps users and roles. */
    private static final String USERS = "users";

    private FreshStart() {}

    /** Whether this start must erase the folder: it has the flag, and the previous start did not. */
    static boolean isDue(RaftLogOptions options) throws IOException {
        UsedFlag flag = UsedFlag.fresh(options.folder());
        if (!options.fresh()) {
            flag.forget();
            return false;
        }
        if (flag.isUsed("")) {
            LOG.warn(
                    "--fresh erases nothing, because the previous start had it too. Remove it from the command line."
                            + " To erase the data again, {}.",
                    flag.howToRepeat());
            return false;
        }
        return true;
    }

    static void erase(RaftLogOptions options, MetadataFile file, LogFolder logFolder) throws IOException {
        long epoch = epochToExceed(file);
        logFolder.delete();
        Files.deleteIfExists(options.folder().resolve(USERS));
        if (epoch == 0) {
            Files.deleteIfExists(file.path());
        } else {
            file.write(RaftMetadata.blank(options.cluster(), options.node(), new SecureRandom().nextLong())
                    .withEpochAtLeast(epoch));
        }
        UsedFlag.fresh(options.folder()).use("");
        LOG.warn(
                "--fresh has erased the data and users in {}. {}",
                options.folder(),
                epoch == 0
                        ? "Tokens start at low numbers, unless another node knows those of the old cluster."
                        : "The new cluster begins above epoch " + epoch + ", so its tokens are higher.");
    }

    /** Returns 0 if the folder knows no epoch that a new cluster can exceed. */
    private static long epochToExceed(MetadataFile file) {
        RaftMetadata old;
        try {
            old = file.read().orElse(null);
        } catch (IOException e) {
            LOG.warn("The old metadata can't be used to keep tokens growing: {}", e.getMessage());
            return 0;
        }
        if (old == null) {
            return 0;
        }
        // The term is the safe bound: a voter stores it before an epoch begins, and the epoch only afterwards.
        long epoch = Math.max(old.term() <= ReplicatedLog.RAISED_EPOCH_MAX ? old.term() : 1, old.epoch());
        return epoch <= ReplicatedLog.RAISED_EPOCH_MAX ? epoch : 0;
    }
}
