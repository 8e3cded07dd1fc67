package io.whatnot.packaging.containers;

import org.junit.jupiter.api.Tag;

/** With five nodes. */
@Tag("thorough")
final class FiveContainersTest extends ContainersTest {
    FiveContainersTest() {
        super(5);
    }
}
