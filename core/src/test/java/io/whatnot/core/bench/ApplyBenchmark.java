package io.whatnot.core.bench;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What a command costs a node's apply thread in a busy cluster; with {@code -prof gc} also how many bytes it allocates. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
        value = 2,
        jvmArgsAppend = {"-Xmx1g", "-XX:+UseSerialGC"})
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class ApplyBenchmark {
    /** Entries of one kind. */
    @State(Scope.Thread)
    public static class Entries {
        @Param
        private Load.Kind kind = Load.Kind.MIXED;

        private @Nullable Load load;

        /** Makes them. */
        @Setup(Level.Trial)
        public void make() {
            load = new Load(kind);
        }
    }

    /** Decodes and applies a command, as one of 64 in an entry. */
    @Benchmark
    @OperationsPerInvocation(Load.COMMANDS)
    public void apply(Entries entries) {
        Objects.requireNonNull(entries.load).run();
    }
}
