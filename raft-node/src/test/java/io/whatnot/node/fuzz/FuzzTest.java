package io.whatnot.node.fuzz;

import io.whatnot.core.fuzz.Fuzzer;
import io.whatnot.node.members.fixed.RaftTargets;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

final class FuzzTest {
    @AfterAll
    static void close() {
        RaftTargets.close();
    }

    @TestFactory
    @Timeout(120)
    Stream<DynamicTest> everyDecoderMakesSomethingOfAnyBytesOrRefusesThem() {
        return Fuzzer.tests(new NodeTargets().targets());
    }
}
