package io.whatnot.cli.elements;

import io.whatnot.client.Compare;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.TransactionRequest;
import io.whatnot.core.input.Durations;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A line of a transaction, as the command line takes it. Whatever is wrong with it is an IllegalArgumentException. */
final class TransactionLine {
    private final String line;
    private final List<String> words;
    private int next;

    private TransactionLine(String line) {
        this.line = line;
        this.words = words(line);
    }

    /** What it adds to a transaction. */
    interface Part {
        void addTo(TransactionRequest request);
    }

    static Part parse(String line) {
        if (line.isBlank() || line.strip().startsWith("#")) {
            return request -> {};
        }
        return new TransactionLine(line).part();
    }

    private Part part() {
        Part part;
        String first = word("when, then or else");
        switch (first) {
            case "when" -> {
                Transaction.Compare compare = compare();
                part = request -> request.when(compare);
            }
            case "then" -> {
                Op operation = operation();
                part = request -> request.then(operation);
            }
            case "else" -> {
                Op operation = operation();
                part = request -> request.otherwise(operation);
            }
            default -> throw wrong("the line begins with \"" + first + "\"; write when, then or else");
        }
        if (next < words.size()) {
            throw wrong("unexpected \"" + words.get(next) + "\"; put texts with blanks into double quotes");
        }
        return part;
    }

    private Transaction.Compare compare() {
        String what = word("the kind of compare");
        return switch (what) {
            case "version" -> Compare.version(word("a path"), number());
            case "modrevision" -> Compare.modRevision(word("a path"), new Revision(number()));
            case "value" -> Compare.value(word("a path"), Value.of(word("a text")));
            case "exists" -> Compare.exists(word("a path"));
            case "absent" -> Compare.absent(word("a path"));
            case "held" -> Compare.held(lease(word("a lease")));
            default ->
                throw wrong(
                        "\"" + what + "\" can't be compared; use version, modrevision, value, exists, absent or held");
        };
    }

    private Op operation() {
        String what = word("an operation");
        return switch (what) {
            case "get" -> Op.get(word("a path"));
            case "register" -> Op.register(word("a path"));
            case "unique" -> {
                Put how = options();
                yield Op.registerUnique(
                        word("a path"), next < words.size() ? Value.of(word("a text")) : Value.NONE, how);
            }
            case "rm" -> {
                String path = word("a path");
                yield path.equals("-r") ? Op.deleteRecursive(word("a path")) : Op.delete(path);
            }
            case "put" -> {
                Put how = options();
                yield Op.put(word("a path"), Value.of(word("a text")), how);
            }
            default -> throw wrong("\"" + what + "\" is not an operation; use get, put, register, unique or rm");
        };
    }

    /** Reads the options before the path. */
    private Put options() {
        Put how = Put.with();
        while (next < words.size() && words.get(next).startsWith("--")) {
            String option = word("an option");
            how = switch (option) {
                case "--ttl" -> how.ttl(duration());
                case "--if-absent" -> how.ifAbsent();
                case "--if-present" -> how.ifPresent();
                case "--if-version" -> how.ifVersion(number());
                default -> throw wrong(option + " is not an option of put or unique");
            };
        }
        return how;
    }

    private String word(String what) {
        if (next == words.size()) {
            throw wrong("the line ends too early: " + what + " is missing");
        }
        return words.get(next++);
    }

    private long number() {
        return number(word("a number"));
    }

    private long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw wrong("\"" + text + "\" is not a number", e);
        }
    }

    private Duration duration() {
        String text = word("a duration");
        try {
            return Durations.parse(text, ChronoUnit.SECONDS);
        } catch (IllegalArgumentException e) {
            throw wrong(String.valueOf(e.getMessage()), e);
        }
    }

    private LeaseId lease(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw wrong("\"" + text + "\" is not a lease; write SESSION.SEQUENCE, as \"whatnot leases\" shows it");
        }
        return new LeaseId(number(text.substring(0, dot)), number(text.substring(dot + 1)));
    }

    private List<String> words(String text) {
        List<String> found = new ArrayList<>();
        for (int at = 0; at < text.length(); ) {
            if (Character.isWhitespace(text.charAt(at))) {
                at++;
            } else if (text.charAt(at) == '"') {
                at = quoted(text, at + 1, found::add);
            } else {
                int end = at;
                while (end < text.length() && !Character.isWhitespace(text.charAt(end))) {
                    end++;
                }
                found.add(text.substring(at, end));
                at = end;
            }
        }
        return found;
    }

    /** Reads up to the next double quote that no backslash stands before; tells where what follows begins. */
    private int quoted(String text, int from, Consumer<String> found) {
        StringBuilder word = new StringBuilder();
        for (int at = from; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '"') {
                found.accept(word.toString());
                return at + 1;
            }
            if (c == '\\') {
                at++;
                if (at == text.length() || (text.charAt(at) != '"' && text.charAt(at) != '\\')) {
                    throw wrong("in double quotes, write a backslash only before a double quote or another backslash");
                }
                c = text.charAt(at);
            }
            word.append(c);
        }
        throw wrong("the closing double quote is missing");
    }

    private IllegalArgumentException wrong(String why) {
        return wrong(why, null);
    }

    private IllegalArgumentException wrong(String why, @Nullable Throwable cause) {
        String shown = line.length() > 100 ? line.substring(0, 100) + "…" : line;
        return new IllegalArgumentException(why + ": " + shown, cause);
    }
}
