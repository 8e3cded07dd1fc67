package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.cluster.TestSources.TestName;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class TestSourcesTest {
    private final TestSources sources = new TestSources();

    @Test
    void theTagsOfAMethodAndOfItsClassDecideWhetherCiRunsIt() {
        String methods = String.join(
                "\n\n",
                "    @Test\n    void quick() {}",
                "    @Tag(\"slow\")\n    @ParameterizedTest\n    @CsvSource({\n        \"1\"\n    })\n    void slow(int a) {}",
                "    @Test\n    @Tag(\"thorough\")\n    void large() {}",
                "    @BeforeEach\n    void start() {}");
        sources.add(Path.of("PlainTest.java"), "final class PlainTest {\n" + methods);
        sources.add(Path.of("TimedTest.java"), "@Tag(\"benchmark\")\nfinal class TimedTest {\n" + methods);

        assertThat(sources.isRunByCi(new TestName("PlainTest", null))).isTrue();
        assertThat(sources.isRunByCi(new TestName("PlainTest", "quick"))).isTrue();
        assertThat(sources.isRunByCi(new TestName("PlainTest", "slow"))).isTrue();
        assertThat(sources.isRunByCi(new TestName("PlainTest", "large"))).isFalse();
        assertThat(sources.has(new TestName("PlainTest", "large"))).isTrue();
        assertThat(sources.has(new TestName("PlainTest", "start"))).isFalse();
        assertThat(sources.isRunByCi(new TestName("TimedTest", null))).isFalse();
        assertThat(sources.isRunByCi(new TestName("TimedTest", "quick"))).isFalse();
    }
}
