package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.Value;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.ExtendWith;

/** Who gets which cluster. */
@ExtendWith(LocalClusterExtension.class)
final class LocalClusterExtensionTest {
    private LocalCluster prepared;

    @BeforeEach
    void prepare(LocalCluster cluster) {
        prepared = cluster;
    }

    @RepeatedTest(2)
    void eachTestHasAClusterOfItsOwn(LocalCluster cluster) throws Exception {
        assertThat(cluster).isSameAs(prepared);
        Namespace shop = cluster.client("a").namespace("shop");
        assertThat(shop.exists("/x")).isFalse();
        shop.put("/x", Value.of("1"));
    }

    /** Tests whose class has it in its constructor. */
    @Nested
    final class OfAConstructor {
        private final LocalCluster own;

        OfAConstructor(LocalCluster cluster) {
            own = cluster;
        }

        @RepeatedTest(2)
        void eachTestHasAClusterOfItsOwn(LocalCluster cluster) throws Exception {
            assertThat(own).isSameAs(cluster).isSameAs(prepared);
            Namespace shop = own.client("a").namespace("shop");
            assertThat(shop.exists("/x")).isFalse();
            shop.put("/x", Value.of("1"));
        }
    }

    /** Tests that share one. */
    @Nested
    final class OfAClass {
        private static LocalCluster shared;

        @BeforeAll
        static void share(LocalCluster cluster) {
            shared = cluster;
        }

        @RepeatedTest(2)
        void allTestsHaveTheClusterOfBeforeAll(LocalCluster cluster) {
            assertThat(cluster).isSameAs(shared);
            cluster.client("a").close(); // which works as long as it is open
        }
    }
}
