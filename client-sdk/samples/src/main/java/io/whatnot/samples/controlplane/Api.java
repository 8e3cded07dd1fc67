package io.whatnot.samples.controlplane;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTTP interface, whose paths are those of the tree.
 *
 * <pre>
 * PUT    /tenants/T/apps/A   creates or changes an app; the body is its image
 * DELETE /tenants/T/apps/A   deletes it, with all that others have added
 * POST   /tenants/T          gives all apps of the tenant the image in the body, while nobody else can change the tenant
 * GET    /tenants/T          lists all below a path
 * GET    /schedulers         lists the scheduler and its successors
 * </pre>
 */
final class Api implements AutoCloseable {
    private static final int BODY_BYTES_MAX = 1_000;

    private final Namespace plane;
    private final Tree tree;
    private final HttpServer server;

    Api(Namespace plane, Tree tree) throws IOException {
        this.plane = plane;
        this.tree = tree;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/tenants", this::handle);
        server.createContext("/schedulers", this::handle);
        server.start();
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange call) throws IOException {
        try (call) {
            try {
                String body = new String(call.getRequestBody().readNBytes(BODY_BYTES_MAX), StandardCharsets.UTF_8);
                reply(
                        call,
                        200,
                        answer(call.getRequestMethod(), call.getRequestURI().getPath(), body));
            } catch (WhatnotException e) {
                reply(call, e.code().isRetryable() ? 503 : 409, String.valueOf(e.getMessage()));
            } catch (IllegalArgumentException e) {
                reply(call, 400, String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private String answer(String method, String path, String body) throws InterruptedException {
        if (path.equals("/schedulers")) {
            return lines(plane.leadership(Scheduler.ELECTION).participants().stream()
                    .map(it -> it.client().name() + " " + it.value()));
        }
        return switch (method) {
            case "GET" -> lines(tree.cache().contents().below(path).entrySet().stream());
            case "PUT" -> "revision " + plane.put(path, Value.of(body)).revision();
            case "DELETE" -> plane.deleteTree(path) + " elements deleted";
            case "POST" -> upgrade(path, body) + " apps upgraded";
            default -> throw new IllegalArgumentException(method + " is not supported; use GET, PUT, DELETE or POST");
        };
    }

    /** The prefix lock stops all other writers, so no app can be added with the old image meanwhile. */
    private int upgrade(String tenant, String image) throws InterruptedException {
        try (LeaseContext lease =
                plane.lease(tenant).prefix().waitTimeout(Duration.ofSeconds(10)).acquire()) {
            List<ElementView> apps = plane.children(tenant + "/apps");
            for (ElementView app : apps) {
                plane.put(app.path().toString(), Value.of(image), Put.with().lease(lease));
            }
            return apps.size();
        }
    }

    private static String lines(Stream<?> items) {
        return items.map(Object::toString).collect(Collectors.joining("\n"));
    }

    private static void reply(HttpExchange call, int status, String text) throws IOException {
        call.sendResponseHeaders(status, 0);
        call.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
