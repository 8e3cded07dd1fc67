package io.whatnot.node;

import io.whatnot.core.embedded.NodeStarter;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.node.config.ConfigException;
import io.whatnot.node.config.InstanceSettings;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.elastic.seat.ElasticHost;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.members.elastic.seat.TemporaryFolder;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each seat of an instance a {@link WhatnotNode}, and has what they share: settings, keys and the temporary folder. */
final class InstanceNodes implements ElasticHost.Nodes {
    private final NodeConfig config;
    private final TemporaryFolder folder;
    private final @Nullable Consumer<AuditRecord> audit;
    private final int levelMax;
    private final @Nullable CurrentSecret secret;
    private final @Nullable TlsFiles tlsFiles;
    private final ElasticHost host;
    private volatile @Nullable WhatnotNode latest;
    private volatile Supplier<String> waitsFor = () -> "";

    /**
     * Checks the settings, and begins to listen for the other instances.
     *
     * @param secret replaces that of the settings; null if none does
     * @throws IllegalArgumentException if a setting is invalid
     */
    static InstanceNodes open(
            Map<String, String> settings,
            @Nullable Consumer<AuditRecord> audit,
            int levelMax,
            @Nullable CurrentSecret secret)
            throws IOException {
        TemporaryFolder folder = TemporaryFolder.createIn(NodeStarter.temporaryFolder(settings));
        try {
            return new InstanceNodes(read(settings, folder.path()), folder, audit, levelMax, secret);
        } catch (IOException | RuntimeException | Error e) {
            folder.close();
            throw e;
        }
    }

    private static NodeConfig read(Map<String, String> settings, Path folder) {
        try {
            return InstanceSettings.read(settings, folder);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private InstanceNodes(
            NodeConfig config,
            TemporaryFolder folder,
            @Nullable Consumer<AuditRecord> audit,
            int levelMax,
            @Nullable CurrentSecret secret)
            throws IOException {
        WhatnotNode.checkSurroundings(config);
        this.config = config;
        this.folder = folder;
        this.audit = audit;
        this.levelMax = levelMax;
        this.secret = secret;
        this.tlsFiles = WhatnotNode.tlsFiles(config);
        ReplicaOptions options = new ReplicaOptions(
                config.electionTimeoutMillis(),
                config.electionDelayMillisMax(),
                config.snapshotEntries(),
                config.snapshotBytes(),
                config.logBytesMax(),
                config.digestEntries(),
                levelMax,
                false);
        try {
            this.host = new ElasticHost(
                    config.cluster(),
                    config.self().client(),
                    config.listenRaft(),
                    WhatnotNode.transport(config, tlsFiles, secret),
                    options,
                    config.data(),
                    this);
        } catch (IOException | RuntimeException | Error e) {
            closeTlsFiles();
            throw e;
        }
    }

    @Override
    public Runnable start(NodeLog log, Seat.Owner owner) throws IOException {
        WhatnotNode node = WhatnotNode.ofSeat(config, audit, levelMax, log, secret, owner);
        latest = node;
        waitsFor = owner::waitsFor;
        return node::close;
    }

    @Override
    public void keepConnection(String endpoint) {
        node().keepConnection(endpoint);
    }

    NodeConfig config() {
        return config;
    }

    /** See {@link Seat.Owner#waitsFor}. */
    String waitsFor() {
        return waitsFor.get();
    }

    /** The node of the latest seat, which may be closed. */
    WhatnotNode node() {
        return Objects.requireNonNull(latest, "no seat was opened");
    }

    /** Closing the host closes this object too. */
    ElasticHost host() {
        return host;
    }

    @Override
    public void close() {
        closeTlsFiles();
        folder.close();
    }

    private void closeTlsFiles() {
        if (tlsFiles != null) {
            tlsFiles.close();
        }
    }
}
