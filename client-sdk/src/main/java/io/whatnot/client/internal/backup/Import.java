package io.whatnot.client.internal.backup;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.input.LineReader;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.Result;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Imports exported elements with several puts in flight, and checks the result of every line. */
public final class Import {
    private static final int IN_FLIGHT_MAX = 64;

    private final Namespace namespace;
    private final Requests requests;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private long count;

    private record Sent(long line, ElementJson element, CompletableFuture<?> done) {}

    public Import(Namespace namespace, Requests requests) {
        this.namespace = namespace;
        this.requests = requests;
    }

    public long readFrom(InputStream in) throws IOException, InterruptedException {
        LineReader lines = new LineReader(in, LineReader.VALUE_LINE_BYTES_MAX);
        try {
            for (String line = lines.nextNonBlank(); line != null; line = lines.nextNonBlank()) {
                if (inFlight.size() == IN_FLIGHT_MAX) {
                    awaitFirst();
                }
                send(lines.number(), line);
            }
        } catch (IllegalArgumentException e) {
            awaitAll(); // an earlier line may be wrong too, and comes first
            throw e;
        }
        awaitAll();
        return count;
    }

    private void awaitAll() throws InterruptedException {
        while (!inFlight.isEmpty()) {
            awaitFirst();
        }
    }

    private void send(long number, String line) {
        try {
            ElementJson element = ElementJson.parse(line);
            inFlight.add(new Sent(number, element, put(element)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
        }
    }

    private CompletableFuture<?> put(ElementJson element) {
        Key key = element.key();
        if (key != null) {
            return requests.command(
                    "", new ElementCommand.PutKey(namespace.name(), key, element.value()), Result.Written.class);
        }
        String path = element.path().toString();
        Put how = element.ttlMillis() == 0 ? Put.with() : Put.with().ttl(Duration.ofMillis(element.ttlMillis()));
        return namespace.putAsync(path, element.value(), how);
    }

    /** Waits for the oldest put. If it failed, waits for the others too, so that none is left running. */
    private void awaitFirst() throws InterruptedException {
        Sent first = inFlight.remove();
        try {
            Errors.await(first.done);
            count++;
        } catch (WhatnotException e) {
            CompletableFuture<?>[] others = inFlight.stream().map(Sent::done).toArray(CompletableFuture<?>[]::new);
            inFlight.clear();
            Errors.await(CompletableFuture.allOf(others).handle((done, failure) -> true));
            throw new WhatnotException(
                    e.code(), e.outcome(), "line " + first.line + ", " + first.element.path() + ": " + e.explanation());
        }
    }
}
