package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.Admin;
import io.whatnot.client.NamespaceManager;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Who the members of the cluster are, and who of them leads. */
@Command(
        name = "member",
        mixinStandardHelpOptions = true,
        description = "For operators, on a node's machine: shows, adds, replaces and removes the nodes of the"
                + " cluster, and changes the leader. Members have names. For a new node, give its endpoint"
                + " for other nodes, host:port.",
        subcommands = {
            MemberCommands.Show.class,
            MemberCommands.Add.class,
            MemberCommands.AddLearner.class,
            MemberCommands.Promote.class,
            MemberCommands.Remove.class,
            MemberCommands.Replace.class,
            MemberCommands.Transfer.class
        })
public final class MemberCommands {
    /** The default of --timeout. A new node may have much to catch up with. */
    private static final int CHANGE_SECONDS = 60;

    /** What all of them have. */
    abstract static class OfMembers extends ConnectedCommand {
        @Override
        public Integer call() throws Exception {
            try (NamespaceManager manager = connection().openHere(connection().timeout(CHANGE_SECONDS))) {
                run(manager.admin(), out());
                return 0;
            }
        }

        abstract void run(Admin admin, PrintWriter out) throws InterruptedException;
    }

    /** Shows them. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "Shows the members. Works without a leader.")
    static final class Show extends OfMembers {
        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            List<Admin.Member> members = admin.members();
            if (isShownAsJson(members)) {
                return;
            }
            out.printf("%-10s %-22s %-22s %s%n", "node", "clients", "nodes", "");
            for (Admin.Member member : members) {
                out.printf("%-10s %-22s %-22s %s%n", member.name(), member.endpoint(), member.raft(), member.role());
            }
        }
    }

    /** Adds a voter. */
    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = "Adds a node that was started with --join. It is a learner until it has caught up, and"
                    + " then becomes a voter.")
    static final class Add extends OfMembers {
        @Parameters(paramLabel = "HOST:PORT", description = "The endpoint of the new node for other nodes.")
        private String raft = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.addMember(raft);
            out.println(raft + " is a voter");
        }
    }

    /** Adds a learner. */
    @Command(
            name = "add-learner",
            mixinStandardHelpOptions = true,
            description =
                    "Adds a node that was started with --join as a learner: it serves clients, but does not vote.")
    static final class AddLearner extends OfMembers {
        @Parameters(paramLabel = "HOST:PORT", description = "The endpoint of the new node for other nodes.")
        private String raft = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.addLearner(raft);
            out.println(raft + " is a learner");
        }
    }

    /** Promotes a learner. */
    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Makes a learner a voter, when it has caught up.")
    static final class Promote extends OfMembers {
        @Parameters(paramLabel = "NODE")
        private String member = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.promote(member);
            out.println(member + " is a voter");
        }
    }

    /** Removes a member. */
    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Removes a member, and stops it. Its name and endpoint can't be used again.")
    static final class Remove extends OfMembers {
        @Parameters(paramLabel = "NODE")
        private String member = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.removeMember(member);
            out.println(member + " was removed");
        }
    }

    /** Replaces a member. */
    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = "Replaces a voter, dead or alive, by a learner or a node that was started with --join.")
    static final class Replace extends OfMembers {
        @Parameters(paramLabel = "NODE", index = "0")
        private String member = "";

        @Parameters(paramLabel = "BY", index = "1", description = "A learner, or host:port of a new node.")
        private String by = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.replaceMember(member, by);
            out.println(by + " has replaced " + member);
        }
    }

    /** Hands leadership over. */
    @Command(name = "transfer", mixinStandardHelpOptions = true, description = "Makes a voter the leader.")
    static final class Transfer extends OfMembers {
        @Parameters(paramLabel = "NODE")
        private String to = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.transferLeadership(to);
            out.println(to + " leads");
        }
    }
}
