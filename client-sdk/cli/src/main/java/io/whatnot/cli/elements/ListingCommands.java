package io.whatnot.cli.elements;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.cli.io.Json;
import io.whatnot.cli.io.Progress;
import io.whatnot.cli.io.Spool;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Commands that list any number of elements. */
public final class ListingCommands {
    private ListingCommands() {}

    /**
     * Reads the whole listing into a {@link Spool} before it prints anything. So it can start again when a node fails,
     * and a slow reader of the output can't make the listing's revision expire.
     */
    abstract static class Listing extends InNamespace {
        /** A long listing gets these attempts even if the first one has used up the time-out. */
        private static final int ATTEMPTS_MIN = 3;

        @Parameters(paramLabel = "PATH", defaultValue = "/")
        String path = "";

        private long count;

        abstract void read(Namespace namespace, Consumer<ElementView> each) throws InterruptedException;

        /** The text before the first element. */
        abstract String heading();

        abstract String line(ElementView element, int depthBelowPath);

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException, IOException {
            boolean isJson = connection().isJson();
            try (Spool spool = new Spool()) {
                fill(spool, namespace, isJson);
                if (count == 0 && isMissing(namespace, path)) {
                    return missing(path);
                }
                PrintWriter target = isJson ? jsonOut() : out;
                target.print(isJson ? "[" : heading());
                spool.printTo(target);
                target.print(isJson ? "]" + System.lineSeparator() : "");
                target.flush();
                return 0;
            } catch (UncheckedIOException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        private void fill(Spool spool, Namespace namespace, boolean isJson) throws InterruptedException, IOException {
            int top = AbsolutePath.parse(path).depth();
            long startNanos = System.nanoTime();
            try (Progress progress = Progress.of("elements read")) {
                for (int attempt = 1; ; attempt++) {
                    spool.clear();
                    count = 0;
                    try {
                        read(namespace, element -> {
                            spool.add(
                                    isJson
                                            ? (count == 0 ? "" : ",") + Json.of(element)
                                            : line(element, element.path().depth() - top) + System.lineSeparator());
                            progress.set(++count);
                        });
                        return;
                    } catch (WhatnotException e) {
                        Duration spent = Duration.ofNanos(System.nanoTime() - startNanos);
                        boolean isOver = attempt >= ATTEMPTS_MIN
                                && spent.compareTo(connection().timeout()) >= 0;
                        if (e.code() != ErrorCode.VIEW_EXPIRED || isOver) {
                            throw e;
                        }
                    }
                }
            }
        }
    }

    /** Lists children. */
    @Command(
            name = "ls",
            mixinStandardHelpOptions = true,
            description = "Lists the children of an element. Exit code 1 if the element does not exist.")
    public static final class Children extends Listing {
        @Override
        void read(Namespace namespace, Consumer<ElementView> each) throws InterruptedException {
            namespace.forEachChild(path, each);
        }

        @Override
        String heading() {
            return "";
        }

        @Override
        String line(ElementView child, int depthBelowPath) {
            return String.format(
                    "%-40s v%-4d %6d bytes",
                    child.path().name(), child.version(), child.value().size());
        }
    }

    /** Shows a subtree. */
    @Command(
            name = "tree",
            mixinStandardHelpOptions = true,
            description = "Shows everything below an element. Exit code 1 if the element does not exist.")
    public static final class Tree extends Listing {
        private static final int SHOWN_MAX = 60;

        /** The path of the last line. */
        private AbsolutePath last = AbsolutePath.ROOT;

        @Override
        void read(Namespace namespace, Consumer<ElementView> each) throws InterruptedException {
            last = AbsolutePath.parse(path);
            namespace.forEachBelow(path, each);
        }

        @Override
        String heading() {
            return path + System.lineSeparator();
        }

        @Override
        String line(ElementView element, int depthBelowPath) {
            String value = element.value().size() == 0
                    ? ""
                    : "  " + shortened(element.value().text());
            return parentsOf(element.path(), depthBelowPath)
                    + "  ".repeat(depthBelowPath)
                    + element.path().name()
                    + value;
        }

        /** The lines of the parents that the listing has left out. Those of a key need not be keys. */
        private String parentsOf(AbsolutePath next, int depthBelowPath) {
            StringBuilder lines = new StringBuilder();
            for (int indent = 1; indent < depthBelowPath; indent++) {
                AbsolutePath parent = next.ancestor(next.depth() - depthBelowPath + indent);
                if (!last.startsWith(parent)) {
                    lines.append("  ".repeat(indent)).append(parent.name()).append(System.lineSeparator());
                }
            }
            last = next;
            return lines.toString();
        }

        private static String shortened(String text) {
            String line = text.lines().findFirst().orElse("");
            if (line.length() <= SHOWN_MAX) {
                return line + (text.lines().count() > 1 ? "…" : "");
            }
            boolean splitsCharacter = Character.isHighSurrogate(line.charAt(SHOWN_MAX - 1));
            return line.substring(0, splitsCharacter ? SHOWN_MAX - 1 : SHOWN_MAX) + "…";
        }
    }
}
