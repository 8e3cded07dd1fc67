package io.whatnot.node.etcd.oracle;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts what a run has compared, so that a reader sees what it covers. */
final class Tally {
    private final Map<Method, Long> methods = new EnumMap<>(Method.class);
    private final Map<String, Long> refusals = new TreeMap<>();
    private long requests;
    private long overJson;
    private long refused;
    private long events;
    private long nativeCommands;

    long requests() {
        return requests;
    }

    void sent(Request request) {
        requests++;
        overJson += request.json() == null ? 0 : 1;
        methods.merge(request.method(), 1L, Long::sum);
    }

    void sent(Request request, Answer answer) {
        sent(request);
        if (answer instanceof Answer.Refusal refusal) {
            refused++;
            if (request.json() == null) {
                refusals.merge(refusal.text().replaceAll("[0-9]+", "N"), 1L, Long::sum);
            }
        }
    }

    void comparedEvent() {
        events++;
    }

    void sentNativeCommand() {
        nativeCommands++;
    }

    String details() {
        return "methods: " + methods + "\nerrors over gRPC: " + refusals;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%,d requests (%,d over JSON, %,d refused), %,d events, %,d native commands",
                requests,
                overJson,
                refused,
                events,
                nativeCommands);
    }
}
