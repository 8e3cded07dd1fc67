package io.whatnot.cli.elements;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** All namespaces. */
@Command(
        name = "namespaces",
        mixinStandardHelpOptions = true,
        description = "Lists the namespaces of the cluster, and how many elements each one has.")
public final class NamespacesCommand extends ConnectedCommand {
    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = out();
        try (NamespaceManager manager = connection().open()) {
            List<Result.NamespaceView> namespaces = manager.namespaces();
            if (!isShownAsJson(namespaces)) {
                out.printf("%10s  %s%n", "elements", "namespace");
                namespaces.forEach(each -> out.printf("%10d  %s%n", each.elements(), each.name()));
            }
            return 0;
        }
    }
}
