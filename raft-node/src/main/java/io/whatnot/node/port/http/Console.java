package io.whatnot.node.port.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Serves the console's page, its static files, and its libraries, which come from their jars on the class path. The
 * console uses {@link Api} like any other client.
 */
final class Console {
    private static final String FOLDER = "io/whatnot/node/http/console/";
    private static final List<String> FILES = List.of(
            "api.js",
            "axis.js",
            "caching.js",
            "chart.js",
            "cluster.js",
            "console.css",
            "console.js",
            "events.js",
            "graph.js",
            "health.js",
            "history.js",
            "icon.svg",
            "keys.js",
            "locks.js",
            "poll.js",
            "queues.js",
            "search.js",
            "sessions.js",
            "timeline.js",
            "tree.js",
            "ui.js");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private Console() {}

    static void addTo(Routes routes) {
        add(routes, "/", FOLDER + "index.html");
        FILES.forEach(file -> add(routes, "/" + file, FOLDER + file));
        // Preact's modules need an import map, which is an inline script. The content security policy forbids those.
        String preact = "META-INF/resources/webjars/preact/" + version("org.webjars.npm", "preact");
        add(routes, "/lib/preact.js", preact + "/dist/preact.umd.js");
        add(routes, "/lib/hooks.js", preact + "/hooks/dist/hooks.umd.js");
        String htm = "META-INF/resources/_static/htm/" + version("org.mvnpm", "htm");
        add(routes, "/lib/htm.js", htm + "/dist/htm.umd.js");
    }

    private static void add(Routes routes, String path, String resource) {
        byte[] content = read(resource);
        String type = TYPES.getOrDefault(resource.substring(resource.lastIndexOf('.') + 1), "text/plain");
        routes.open(path, exchange -> exchange.answer(HttpResponseStatus.OK, type, content));
    }

    /** The version on the class path. An application that embeds a node may have chosen another one than this build. */
    private static String version(String group, String artifact) {
        Properties jar = new Properties();
        try {
            jar.load(new ByteArrayInputStream(read("META-INF/maven/" + group + "/" + artifact + "/pom.properties")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return jar.getProperty("version");
    }

    private static byte[] read(String resource) {
        try (InputStream in = Console.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("the console needs " + resource + ", which is not on the class path."
                        + " Add whatnot-raft-node with all its dependencies and their resources, or unset listen.http");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
