package io.whatnot.cli.elements;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.client.Namespace;
import io.whatnot.client.TransactionRequest;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Several changes at once. */
@Command(
        name = "transact",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a transaction: if all compares are true, it executes the \"then\" lines, otherwise"
                    + " the \"else\" lines, in one revision. Exit code 0 after \"then\", and 1 after \"else\""
                    + " or if the transaction was refused.",
            "Each line is one of:",
            "  when version PATH N | modrevision PATH N | value PATH TEXT",
            "  when exists PATH | absent PATH | held SESSION.SEQUENCE",
            "  then OPERATION",
            "  else OPERATION",
            "An OPERATION is one of:",
            "  get PATH | register PATH | unique [--ttl DURATION] PATH [TEXT] | rm [-r] PATH",
            "  put [--ttl DURATION] [--if-absent] [--if-present] [--if-version N] PATH TEXT",
            "Put texts with blanks into double quotes. In quotes, write \\\" for a double quote and"
                    + " \\\\ for a backslash. Empty lines and lines that begin with # are ignored."
        })
public final class TransactCommand extends InNamespace {
    private static final int FILE_BYTES_MAX = 4 << 20;

    @Parameters(
            paramLabel = "FILE",
            defaultValue = "-",
            description = "The file with the lines; - or nothing for standard input.")
    private String file = "-";

    @Override
    public int run(Namespace namespace, PrintWriter out) throws InterruptedException, IOException {
        TransactionRequest request = namespace.transact();
        List<String> lines = lines();
        for (int i = 0; i < lines.size(); i++) {
            try {
                TransactionLine.parse(lines.get(i)).addTo(request);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        Result.Transacted done = request.commit();
        if (isShownAsJson(done)) {
            return done.succeeded() ? 0 : 1;
        }
        out.println((done.succeeded() ? "then" : "else") + " at revision " + done.revision());
        done.results().forEach(result -> out.println(words(result)));
        return done.succeeded() ? 0 : 1;
    }

    private List<String> lines() throws IOException {
        String text = file.equals("-")
                ? Inputs.text(System.in, Inputs.STANDARD_INPUT, FILE_BYTES_MAX)
                : Inputs.text(Path.of(file), FILE_BYTES_MAX);
        return text.lines().toList();
    }

    private static String words(Result result) {
        if (result instanceof Result.Written written) {
            return "version " + written.version();
        }
        if (result instanceof Result.Registered registered) {
            return registered.path().toString();
        }
        if (result instanceof Result.Deleted deleted) {
            return deleted.count() + " deleted";
        }
        if (result instanceof Result.Found found) {
            return found.element().map(TransactCommand::words).orElse("no element");
        }
        return "registered";
    }

    private static String words(ElementView element) {
        return "version " + element.version() + ": " + element.value().text();
    }
}
