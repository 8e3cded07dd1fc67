package io.whatnot.cli.command;

import io.whatnot.client.NamespaceManager;
import java.util.function.Supplier;

/** What a shell gives to the commands that run in it. */
public interface SharedClients {
    /** The client that most commands use. */
    NamespaceManager manager();

    /** The client of that name, for all commands that ask for it. */
    NamespaceManager keep(String name, Supplier<NamespaceManager> connect);

    /** Whether the output goes to a terminal, which would obey control characters. */
    boolean isInteractive();
}
