package io.whatnot.node;

import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.fixed.folder.UsedFlag;
import io.whatnot.node.members.fixed.recovery.UnsafeRecoveryTool;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flag {@code --force-new-quorum-without}. A running node gets the request from this process. A stopped node runs in
 * this process, and gets the request only at the first start with the flag.
 *
 * @param dead the names of the dead voters
 */
record ForcedQuorum(NodeConfig config, List<String> dead) {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedQuorum.class);

    /** Whether the node's data is on this machine, and the node neither holds its address nor answers. */
    boolean isNodeStoppedHere() throws IOException {
        if (!UnsafeRecoveryTool.hasMetadata(config.data()) || !isAddressFree()) {
            return false;
        }
        try (TlsFiles files = WhatnotNode.tlsFiles(config)) {
            return !UnsafeRecoveryTool.answers(
                    config.cluster(), config.self().raft(), WhatnotNode.transport(config, files, null));
        }
    }

    private boolean isAddressFree() {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(Endpoints.address(config.listenRaft()));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** Forces the quorum through the running node, and returns the result in words. */
    String force() throws IOException {
        try (TlsFiles files = WhatnotNode.tlsFiles(config)) {
            List<String> voters = UnsafeRecoveryTool.run(
                    config.cluster(), config.self().raft(), dead, WhatnotNode.transport(config, files, null));
            return "the voters are " + voters + ", and elect a leader";
        }
    }

    /**
     * Called when the node has started in this process. A refused attempt counts as used too: at a later start, the
     * named voters may only be late.
     *
     * @throws IOException if the data folder can't be read or written
     */
    void forceOnce() throws IOException {
        UsedFlag flag = UsedFlag.forcedQuorum(config.data());
        String names = String.join(",", dead.stream().sorted().toList());
        if (flag.isUsed(names)) {
            LOG.warn(
                    "--force-new-quorum-without forces nothing, because the previous start had it too. Remove it from"
                            + " the command line. To force a quorum again, repeat the command while this node runs;"
                            + " or {}.",
                    flag.howToRepeat());
            return;
        }
        try {
            LOG.warn("A new quorum was forced without {}: {}.", dead, force());
            if (!config.logOnDisk()) {
                LOG.warn("This node had its log in memory, so it has kept only users and roles. If no other voter"
                        + " has the data, restore a backup.");
            }
        } catch (IOException e) {
            LOG.error(
                    "No new quorum was forced: {}. This node keeps running; to try again, repeat the command.",
                    e.getMessage());
        }
        flag.use(names);
    }
}
