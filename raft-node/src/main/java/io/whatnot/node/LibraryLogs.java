package io.whatnot.node;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft library out of an application's log. It reports each normal step, many of them as warnings, and the node
 * says in its own words what matters. A level that the user has set stays, and so does everything if debugging is on.
 *
 * <p>SLF4J can't set levels, so this knows the common back ends. Others, such as JBoss's, may follow the JDK's levels.
 */
final class LibraryLogs {
    private static final String JRAFT = "com.alipay.sofa.jraft";

    private static final List<Map.Entry<String, String>> LEVELS = List.of(
            Map.entry(JRAFT + ".core.NodeImpl", "OFF"), // it logs each lost leadership as an error
            Map.entry(JRAFT, "ERROR"),
            Map.entry("io.scalecube.cluster", "ERROR"));

    /** The JDK forgets the level of a logger that nobody holds. */
    private static final List<Logger> HELD = new ArrayList<>();

    private LibraryLogs() {}

    static synchronized void quiet() {
        try {
            Object factory = LoggerFactory.getILoggerFactory();
            switch (factory.getClass().getName()) {
                case "ch.qos.logback.classic.LoggerContext" -> logback(factory);
                case "org.apache.logging.slf4j.Log4jLoggerFactory" -> log4j(factory);
                case "org.slf4j.simple.SimpleLoggerFactory" -> simple();
                default -> jdk();
            }
        } catch (ReflectiveOperationException | IOException | RuntimeException e) {
            LoggerFactory.getLogger(LibraryLogs.class).debug("the level of {} can't be set", JRAFT, e);
        }
    }

    private static void logback(Object factory) throws ReflectiveOperationException {
        org.slf4j.Logger jraft = LoggerFactory.getLogger(JRAFT);
        Method get = jraft.getClass().getMethod("getLevel");
        if (jraft.isDebugEnabled() || get.invoke(jraft) != null) {
            return;
        }
        Class<?> type = get.getReturnType();
        for (var level : LEVELS) {
            Object logger = ((ILoggerFactory) factory).getLogger(level.getKey());
            if (get.invoke(logger) == null) {
                logger.getClass()
                        .getMethod("setLevel", type)
                        .invoke(logger, type.getField(level.getValue()).get(null));
            }
        }
    }

    private static void log4j(Object factory) throws ReflectiveOperationException {
        ClassLoader loader = factory.getClass().getClassLoader();
        String base = "org.apache.logging.log4j.";
        Class<?> contexts = Class.forName(base + "core.LoggerContext", true, loader);
        Object context = contexts.getMethod("getContext", boolean.class).invoke(null, false);
        Map<?, ?> configured = (Map<?, ?>) Class.forName(base + "core.config.Configuration", true, loader)
                .getMethod("getLoggers")
                .invoke(contexts.getMethod("getConfiguration").invoke(context));
        if (LoggerFactory.getLogger(JRAFT).isDebugEnabled() || configured.containsKey(JRAFT)) {
            return;
        }
        Class<?> type = Class.forName(base + "Level", true, loader);
        Method set = Class.forName(base + "core.config.Configurator", true, loader)
                .getMethod("setLevel", String.class, type);
        for (var level : LEVELS) {
            if (!configured.containsKey(level.getKey())) {
                set.invoke(null, level.getKey(), type.getField(level.getValue()).get(null));
            }
        }
    }

    /** It reads a logger's level when that logger is created, from a system property or else from its file. */
    private static void simple() throws IOException {
        Properties given = new Properties();
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ClassLoader.getSystemClassLoader());
        try (InputStream file = loader.getResourceAsStream("simplelogger.properties")) {
            if (file != null) {
                given.load(file);
            }
        }
        given.putAll(System.getProperties());
        String prefix = "org.slf4j.simpleLogger.log.";
        org.slf4j.Logger jraft = LoggerFactory.getLogger(JRAFT);
        if (!jraft.isDebugEnabled() && jraft.isErrorEnabled() && !given.containsKey(prefix + JRAFT)) {
            LEVELS.stream()
                    .filter(level -> !given.containsKey(prefix + level.getKey()))
                    .forEach(level -> System.setProperty(prefix + level.getKey(), level.getValue()));
        }
    }

    private static void jdk() {
        Logger jraft = Logger.getLogger(JRAFT);
        if (jraft.isLoggable(Level.FINE) || jraft.getLevel() != null) {
            return;
        }
        for (var level : LEVELS) {
            Logger logger = Logger.getLogger(level.getKey());
            if (logger.getLevel() == null) {
                logger.setLevel(level.getValue().equals("OFF") ? Level.OFF : Level.SEVERE);
                HELD.add(logger);
            }
        }
    }
}
