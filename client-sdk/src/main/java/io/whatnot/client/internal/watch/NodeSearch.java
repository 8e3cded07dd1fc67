package io.whatnot.client.internal.watch;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The nodes that could not serve one watch. The client asks each other node once before it draws a conclusion. */
final class NodeSearch {
    private static final Refused SILENT = new Refused(ErrorCode.UNAVAILABLE, "no answer");

    private final Map<String, Refused> asked = new LinkedHashMap<>();

    void refused(String endpoint, Refused why) {
        asked.put(endpoint, why);
    }

    /** During a search, a node that never answered counts as asked, or the watch would alternate between such nodes. */
    void neverAnswered(String endpoint) {
        if (!asked.isEmpty()) {
            asked.putIfAbsent(endpoint, SILENT);
        }
    }

    /** A node has accepted the watch, so the refusals were not the cluster's. It may still lack the events. */
    @SuppressWarnings("ReferenceEquality") // a node may use the same words
    void accepted() {
        asked.values().removeIf(why -> why.code() != ErrorCode.COMPACTED && why != SILENT);
    }

    boolean hasAsked(String endpoint) {
        return asked.containsKey(endpoint);
    }

    List<Refused> refusals(ErrorCode code) {
        return asked.values().stream().filter(why -> why.code() == code).toList();
    }

    void clear() {
        asked.clear();
    }
}
