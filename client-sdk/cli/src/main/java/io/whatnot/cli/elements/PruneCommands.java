package io.whatnot.cli.elements;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.client.Namespace;
import io.whatnot.client.Prune;
import io.whatnot.core.input.Durations;
import io.whatnot.core.model.PruneView;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands about pruning. */
public final class PruneCommands {
    private PruneCommands() {}

    /** Sets a policy, or takes it away. */
    @Command(
            name = "prune",
            mixinStandardHelpOptions = true,
            description = "Sets the policy for idle elements at and below a path. \"whatnot get -l PATH\" shows the"
                    + " policy that applies.")
    public static final class Set extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @ArgGroup(multiplicity = "1")
        private Choice choice = new Choice();

        @Option(names = "--retain-values", description = "With --idle-after: keep elements that have a value.")
        private boolean retainValues;

        static final class Choice {
            @Option(
                    names = "--idle-after",
                    paramLabel = "DURATION",
                    description = "Delete elements that were idle for this time: 90s, 15m, 12h, 30d.")
            private Optional<String> idleAfter = Optional.empty();

            @Option(names = "--never", description = "Delete nothing here, whatever a policy above says.")
            private boolean never;

            @Option(names = "--remove", description = "Remove the path's policy. The next policy above applies again.")
            private boolean remove;
        }

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            if (retainValues && choice.idleAfter.isEmpty()) {
                throw new IllegalArgumentException("--retain-values needs --idle-after");
            }
            if (choice.remove) {
                namespace.removePrunePolicy(path);
                return 0;
            }
            Prune policy = choice.never ? Prune.never() : Prune.idleAfter(idleTime(choice.idleAfter.orElseThrow()));
            namespace.prunePolicy(path, retainValues ? policy.retainingValues() : policy);
            return 0;
        }

        /** Needs a unit: a user who writes 30 and means days would lose data. */
        private static Duration idleTime(String text) {
            try {
                return Durations.parse(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("--idle-after: " + e.getMessage(), e);
            }
        }
    }

    /** All policies of a namespace. */
    @Command(
            name = "policies",
            mixinStandardHelpOptions = true,
            description = "Lists the policies for idle elements of a namespace.")
    public static final class Policies extends InNamespace {
        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            List<Result.PolicyView> policies = namespace.prunePolicies();
            if (isShownAsJson(policies)) {
                return 0;
            }
            policies.forEach(policy -> out.println(policy.path() + "  "
                    + (policy.never()
                            ? "never"
                            : "after " + ReadableDuration.ofMillis(policy.idleAfterMillis()) + " idle"
                                    + (policy.retainValues() ? ", unless it holds a value" : ""))));
            if (policies.isEmpty()) {
                out.println("nothing is pruned in namespace " + namespace.name());
            }
            return 0;
        }
    }

    /** Keeps an element. */
    @Command(
            name = "touch",
            mixinStandardHelpOptions = true,
            description = "Restarts the idle time of an element, as if it had been changed now.")
    public static final class Touch extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            namespace.touch(path);
            return 0;
        }
    }

    /** What is in force for an element. */
    static String words(PruneView prune) {
        if (prune.never()) {
            return "never, by " + prune.policy();
        }
        long left = Math.max(0, prune.idleAfterMillis() - prune.idleMillis());
        return "after " + ReadableDuration.ofMillis(prune.idleAfterMillis()) + " idle, by " + prune.policy()
                + (prune.retainValues() ? ", unless it holds a value" : "") + "; idle for "
                + ReadableDuration.ofMillis(prune.idleMillis()) + ", " + ReadableDuration.ofMillis(left) + " left";
    }
}
