package io.whatnot.node;

import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.embedded.EmbeddedNode;
import io.whatnot.core.embedded.NodeStarter;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.Leftovers;
import io.whatnot.node.config.ConfigException;
import io.whatnot.node.config.ConfigReader;
import io.whatnot.node.config.NodeConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts embedded nodes for the SDK. Unlike {@link NodeMain}, it changes only settings of the Raft library. */
public final class ApplicationNodes implements NodeStarter {
    static {
        Leftovers.prepareNetty();
    }

    @Override
    public EmbeddedNode start(
            Map<String, String> settings, @Nullable Consumer<AuditRecord> audit, Consumer<String> fatal)
            throws IOException {
        NodeConfig config;
        try {
            config = ConfigReader.read(settings);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        WhatnotNode node =
                onOwnThread(() -> WhatnotNode.start(config, audit, fatal::accept, FeatureLevel.NEWEST, false));
        return new EmbeddedNode() {
            @Override
            public List<String> endpoints() {
                return Stream.concat(
                                Stream.of(config.self().client()),
                                config.nodes().stream().map(NodeConfig.Member::client))
                        .distinct()
                        .toList();
            }

            @Override
            public Engine engine() {
                return node.engine();
            }

            @Override
            public void close() {
                Leftovers.runWithoutThreadLocals(node::close);
            }
        };
    }

    @Override
    public ElasticNode startElastic(
            Map<String, String> settings, Platform platform, @Nullable Consumer<AuditRecord> audit) throws IOException {
        return onOwnThread(() -> new EmbeddedInstance(settings, platform, audit));
    }

    /**
     * Starts a node on a thread that ends afterwards. JRaft leaves values in the starting thread that nobody can remove,
     * and they would keep the application's class loader. An interrupt of the caller reaches that thread.
     */
    private static <T> T onOwnThread(Callable<T> start) throws IOException {
        LibraryLogs.quiet();
        boolean wasInterrupted = Thread.interrupted();
        FutureTask<T> task = new FutureTask<>(() -> {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            MessageClasses.useAll();
            return start.call();
        });
        Thread thread = new Thread(task, "whatnot-start");
        boolean interrupted = wasInterrupted;
        try {
            thread.start();
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                    thread.interrupt();
                }
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
