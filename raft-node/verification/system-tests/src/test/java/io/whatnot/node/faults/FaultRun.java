package io.whatnot.node.faults;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.whatnot.node.faults.checkers.Judgement;
import io.whatnot.node.faults.checkers.Leaders;
import io.whatnot.node.faults.checkers.Losses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The frame of every run with faults: its folder, its output, the checks of its histories, and its report. */
public final class FaultRun {
    /** A kind of cluster, with its clients and faults. */
    public interface Scenario {
        /** The start of the folder's name. */
        String name();

        /** Starts the cluster and its clients, causes the faults, and stops all processes. */
        Evidence play(FaultRun run) throws IOException, InterruptedException;
    }

    /**
     * What a scenario leaves for the checkers.
     *
     * @param faults how many there were of each kind
     * @param there what the cluster had at the end
     */
    public record Evidence(Map<? extends FaultKind, Integer> faults, List<Path> histories, Judgement.There there) {}

    private final Path folder;
    private final Consumer<String> out;
    private final List<String> printed = new ArrayList<>();
    private final Losses losses = new Losses();
    private final Leaders leaders = new Leaders();
    private final Judgement judgement = new Judgement(losses, leaders);
    private int faults;

    private FaultRun(Path folder, Consumer<String> out) {
        this.folder = folder;
        this.out = out;
    }

    /**
     * Plays the scenario, and checks it. The folder of the run stays only if something was violated.
     *
     * @param arguments those with which {@code scripts/faults} repeats the run
     */
    public static FaultRun execute(Scenario scenario, String arguments, Consumer<String> out)
            throws IOException, InterruptedException {
        Path parent = Files.createDirectories(Path.of("target", "faults").toAbsolutePath());
        FaultRun run = new FaultRun(Files.createTempDirectory(parent, scenario.name() + "-"), out);
        run.check(scenario.play(run));
        run.conclude(arguments);
        return run;
    }

    // ---- for the scenario

    /** For logs, histories and data. */
    public Path folder() {
        return folder;
    }

    public Losses losses() {
        return losses;
    }

    public Leaders leaders() {
        return leaders;
    }

    public synchronized void say(String line) {
        printed.add(line);
        out.accept(line);
    }

    public synchronized void violated(String guarantee, String words) {
        say("VIOLATION " + guarantee + ": " + words);
        judgement.violated(guarantee, words);
    }

    // ---- the result

    public Judgement judgement() {
        return judgement;
    }

    public int faults() {
        return faults;
    }

    /** All that the run has printed. */
    public synchronized String report() {
        return String.join("\n", printed) + "\n";
    }

    private void check(Evidence evidence) throws IOException {
        faults = evidence.faults.values().stream().mapToInt(Integer::intValue).sum();
        say("faults: " + evidence.faults);
        say("the cluster lost its memory " + losses.count() + " times");
        judgement.read(evidence.histories);
        judgement.conclude(evidence.there);
        judgement.summary().forEach(this::say);
        judgement.violations().forEach(words -> say("VIOLATION " + words));
        judgement.violationsByGuarantee().forEach((guarantee, count) -> say(count + " violations of: " + guarantee));
    }

    private void conclude(String arguments) throws IOException {
        String summary = String.format(
                Locale.ROOT,
                "operations=%d faults=%d unknown=%.2f%% violations=%d",
                judgement.operations(),
                faults,
                judgement.unknownPercent(),
                judgement.violationCount());
        if (judgement.violationCount() == 0) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } else {
            say("The logs and histories are in " + folder + ". To repeat these faults: scripts/faults " + arguments);
            Files.writeString(folder.resolve("report.txt"), summary + "\n" + report());
        }
        say(summary);
    }
}
