package io.whatnot.node;

import io.whatnot.node.config.ConfigException;
import io.whatnot.node.config.ConfigReader;
import io.whatnot.node.config.NamedFiles;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.fixed.folder.UsedFlag;
import io.whatnot.node.members.fixed.recovery.UnsafeRecoveryTool;
import io.whatnot.node.net.TlsLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Runs a node as a program. Exit codes: 0 stopped on request, 1 could not start or continue, 2 invalid configuration.
 */
public final class NodeMain {
    private static final String WITHOUT = "--force-new-quorum-without=";
    private static final String CONFIRMED = "--accept-data-loss";

    private static final String FRESH = "--fresh";
    private static final String USAGE = """
            Runs a node of a Whatnot cluster. A space can stand for the = of any flag.

              --config=FILE
              --check     only check the configuration
              --fresh     delete this node's data and create a new cluster; start all nodes with it.
                          It deletes nothing if the previous start had it too
              --join      join an existing cluster as a new node
              --force-new-quorum-without=NODE,...
                          removes these dead voters, which will never come back, and lets the remaining
                          voters elect a leader. If this node runs, the command asks it and ends. If it is
                          stopped, the command also starts it. Requires --accept-data-loss
            """;

    private NodeMain() {}

    /** Runs a node until it is asked to stop, by SIGTERM or SIGINT. */
    public static void main(String[] arguments) throws InterruptedException {
        acceptClassesOfJRaft();
        shortenCachingOfNames();
        List<String> list =
                ConfigReader.joinValues(List.of(arguments), Set.of("--help", "--check", "--join", FRESH, CONFIRMED));
        try {
            setUpLogging(list);
        } catch (IOException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        Logger log = LoggerFactory.getLogger(NodeMain.class);
        if (list.contains("--help")) {
            System.out.println(USAGE + ConfigReader.describe());
            return;
        }
        String without = list.stream()
                .filter(argument -> argument.startsWith(WITHOUT))
                .map(argument -> argument.substring(WITHOUT.length()))
                .findFirst()
                .orElse(null);
        NodeConfig config;
        try {
            config = configuration(list);
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        if (list.contains("--check")) {
            config.loopbackWarning().ifPresent(warning -> System.err.println("warning: " + warning));
            System.out.println("the configuration is valid");
            return;
        }
        if (config.tls() != null) {
            TlsLibrary.chooseFor(config.tls().certificate());
        }
        if (without == null) {
            run(config, null, log);
        } else if (list.contains(CONFIRMED)) {
            forceNewQuorum(new ForcedQuorum(config, List.of(without.split(",", -1))), list, log);
        } else {
            System.err.println(UnsafeRecoveryTool.WARNING + " To go ahead, add " + CONFIRMED + ".");
            System.exit(2);
        }
    }

    private static NodeConfig configuration(List<String> arguments) throws ConfigException {
        return ConfigReader.read(
                arguments.stream()
                        .filter(argument -> !argument.equals("--check")
                                && !argument.equals(CONFIRMED)
                                && !argument.startsWith(WITHOUT))
                        .toList(),
                System.getenv(),
                files -> checkFiles(files, arguments));
    }

    /** Forms a new quorum through this node, and runs the node if it is stopped. */
    private static void forceNewQuorum(ForcedQuorum quorum, List<String> arguments, Logger log)
            throws InterruptedException {
        try {
            if (!quorum.isNodeStoppedHere()) {
                System.out.println(quorum.force());
                System.exit(0);
            }
            // This start must neither erase the survivor, nor let a --fresh in its usual command line erase it later.
            List<String> safe = new ArrayList<>(arguments);
            if (UsedFlag.fresh(quorum.config().data()).isUsed("")) {
                safe.add(FRESH);
            } else if (quorum.config().fresh()) {
                System.err.println(FRESH + " would erase the data that the new quorum needs; remove " + FRESH);
                System.exit(2);
            }
            run(configuration(safe), quorum, log);
        } catch (IOException | ConfigException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(NodeConfig config, @Nullable ForcedQuorum quorum, Logger log) throws InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!exitCode.isDone()) {
                log.info("the node was asked to stop; if it is still starting, it finishes the start first");
                stop.countDown();
                int code = exitCode.join();
                System.out.flush();
                System.err.flush();
                Runtime.getRuntime().halt(code); // by default, the JVM's exit code would report the signal
            }
        }));
        int code = 1;
        try {
            code = serve(config, quorum, log, stop);
        } finally {
            exitCode.complete(code);
        }
        System.exit(code);
    }

    /** Runs the node until {@code stop} opens or the node fails, and returns the exit code. */
    private static int serve(NodeConfig config, @Nullable ForcedQuorum quorum, Logger log, CountDownLatch stop)
            throws InterruptedException {
        AtomicReference<String> fatal = new AtomicReference<>();
        WhatnotNode node;
        try {
            node = WhatnotNode.start(config, why -> {
                fatal.compareAndSet(null, why);
                stop.countDown();
            });
        } catch (IOException e) {
            log.error("the node can't start: {}", e.getMessage());
            return 1;
        }
        log.info(
                "node {} of cluster {} serves clients at {} and nodes at {}; its data is in {}",
                config.node(),
                config.cluster(),
                config.listenClient(),
                config.listenRaft(),
                config.data().toAbsolutePath());
        try {
            if (quorum == null) {
                UsedFlag.forcedQuorum(config.data()).forget();
            } else {
                quorum.forceOnce();
            }
        } catch (IOException e) {
            fatal.compareAndSet(null, "its data folder can't be used: " + e.getMessage());
            stop.countDown();
        }
        stop.await();
        String why = fatal.get();
        if (why != null) {
            log.error("the node stops: {}", why);
        } else {
            log.info("the node is stopping; if it is the leader, it first hands over leadership");
        }
        node.close();
        if (why == null && fatal.get() != null) {
            log.error("the node failed while it stopped: {}", fatal.get());
        }
        log.info("the node has stopped");
        return fatal.get() == null ? 0 : 1;
    }

    private static List<String> checkFiles(NamedFiles files, List<String> arguments) {
        if (arguments.contains("--check")) {
            return FileCheck.alone(files, warning -> System.err.println("warning: " + warning));
        }
        // A running node can be asked for a new quorum without the files of access control.
        boolean asks = arguments.stream().anyMatch(argument -> argument.startsWith(WITHOUT));
        return asks ? List.of() : FileCheck.beforeStart(files);
    }

    /**
     * An old protobuf compiler made JRaft's message classes, and protobuf warns at each of them that hostile input can keep the
     * parser busy. Only nodes of this cluster send such messages, so the warning does not concern an operator.
     */
    private static void acceptClassesOfJRaft() {
        System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
    }

    /**
     * By default the JDK keeps the address of a name for 30 s, and an unknown name for 10 s. A node that has moved would be
     * missing for that long. An operator can set other times with the JDK's system properties.
     */
    private static void shortenCachingOfNames() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", "1"));
        }
        if ("10".equals(Security.getProperty("networkaddress.cache.negative.ttl"))) { // the value that the JDK ships
            Security.setProperty(
                    "networkaddress.cache.negative.ttl", System.getProperty("sun.net.inetaddr.negative.ttl", "1"));
        }
    }

    /** Sets logging defaults, unless the user has set other values. Call it before the first logger is created. */
    private static void setUpLogging(List<String> arguments) throws IOException {
        for (String argument : arguments) {
            if (argument.startsWith("--config=")) {
                LogLevels.beside(Path.of(argument.substring("--config=".length())))
                        .forEach(NodeMain::set);
            }
        }
        set("showDateTime", "true");
        set("dateTimeFormat", "yyyy-MM-dd HH:mm:ss.SSS");
        set("showThreadName", "false");
        set("showShortLogName", "true");
        set("levelInBrackets", "true");
        set("log.com.alipay", "error");
        // NodeImpl logs each lost leadership as an error. This node logs the real problems itself.
        set("log.com.alipay.sofa.jraft.core.NodeImpl", "off");
        set("log.io.scalecube", "error"); // it warns of each node that does not answer at once
        set("log.io.netty", "warn");
        // These two warn of some damaged TLS handshakes with a stack trace, so a stranger could fill the log.
        set("log.io.netty.channel.AbstractChannelHandlerContext", "error");
        set("log.io.netty.channel.DefaultChannelPipeline", "error");
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static void set(String name, String value) {
        String property = "org.slf4j.simpleLogger." + name;
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
