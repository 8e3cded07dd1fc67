package io.whatnot.node.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Serves the console's page and its static files. The console uses {@link Api} like any other client. */
final class Console {
    private static final String[][] FILES = {
        {"/", "index.html", "text/html; charset=utf-8"},
        {"/console.css", "console.css", "text/css; charset=utf-8"},
        {"/console.js", "console.js", "text/javascript; charset=utf-8"},
        {"/cluster.js", "cluster.js", "text/javascript; charset=utf-8"},
        {"/tree.js", "tree.js", "text/javascript; charset=utf-8"},
        {"/locks.js", "locks.js", "text/javascript; charset=utf-8"},
        {"/sessions.js", "sessions.js", "text/javascript; charset=utf-8"},
        {"/events.js", "events.js", "text/javascript; charset=utf-8"},
        {"/api.js", "api.js", "text/javascript; charset=utf-8"},
        {"/preact.js", "preact.js", "text/javascript; charset=utf-8"},
        {"/icon.svg", "icon.svg", "image/svg+xml"},
    };

    private Console() {}

    static void addTo(Routes routes) {
        for (String[] file : FILES) {
            byte[] content = read("console/" + file[1]);
            routes.open(file[0], exchange -> exchange.answer(HttpResponseStatus.OK, file[2], content));
        }
    }

    private static byte[] read(String file) {
        try (InputStream in = Console.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException(file + " is missing in the node's jar");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
