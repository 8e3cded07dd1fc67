package io.whatnot.node.port.http;

import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One step of a search for elements whose path or value contains a text, in upper or lower case. It reads a bounded
 * number of pages, and says where the next step continues. Used on one event loop.
 */
final class TreeSearch {
    static final int PAGES_MAX = 10;
    static final int MATCHES_MAX = 200;

    /** The characters of a value that are shown before and after a match. */
    private static final int CONTEXT = 40;

    /** The excerpt is empty if only the path matches. */
    private record Match(String path, String excerpt) {}

    private final Pattern text;
    private final Function<V1.List, CompletableFuture<V1.Result>> pages;
    private final List<Match> matches = new ArrayList<>();
    private int pagesRead;
    private int searched;
    private String after = "";
    private long view;
    private boolean more;

    TreeSearch(String text, Function<V1.List, CompletableFuture<V1.Result>> pages) {
        this.text = Pattern.compile(text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        this.pages = pages;
    }

    /** Searches below the listing's path. Completes with the last page that it read, or with a refusal. */
    CompletableFuture<V1.Result> run(V1.List list) {
        return pages.apply(list.toBuilder().setRecursive(true).setValues(true).build())
                .thenCompose(result -> {
                    if (result.hasPage()) {
                        search(result.getPage());
                        if (more && matches.size() < MATCHES_MAX && ++pagesRead < PAGES_MAX) {
                            return run(list.toBuilder()
                                    .setAfter(after)
                                    .setView(view)
                                    .build());
                        }
                    }
                    return CompletableFuture.completedFuture(result);
                });
    }

    private void search(V1.Page page) {
        view = page.getView();
        more = page.getMore();
        for (V1.Element element : page.getElementsList()) {
            if (matches.size() == MATCHES_MAX) {
                more = true;
                return;
            }
            searched++;
            after = element.getPath();
            String excerpt = excerpt(element.getValue());
            if (!excerpt.isEmpty() || text.matcher(after).find()) {
                matches.add(new Match(after, excerpt));
            }
        }
    }

    private String excerpt(V1.Value value) {
        if (!value.getBytes().isValidUtf8()) {
            return "";
        }
        String whole = value.getBytes().toStringUtf8();
        Matcher found = text.matcher(whole);
        if (!found.find()) {
            return "";
        }
        int from = startOfCharacter(whole, Math.max(0, found.start() - CONTEXT));
        int to = startOfCharacter(whole, Math.min(whole.length(), found.end() + CONTEXT));
        return (from > 0 ? "…" : "") + whole.substring(from, to) + (to < whole.length() ? "…" : "");
    }

    private static int startOfCharacter(String text, int index) {
        return index < text.length() && Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
    }

    /** The matches. If elements are left, {@code next} has the parameters of the next step. */
    String json() {
        return Json.object(json -> {
            json.writeArrayPropertyStart("matches");
            for (Match match : matches) {
                json.writeStartObject();
                json.writeStringProperty("path", match.path);
                json.writeStringProperty("excerpt", match.excerpt);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty("searched", searched);
            if (more) {
                json.writeObjectPropertyStart("next");
                json.writeStringProperty("after", after);
                json.writeStringProperty("view", Long.toUnsignedString(view));
                json.writeEndObject();
            }
        });
    }
}
