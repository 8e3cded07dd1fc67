package io.whatnot.cache.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeclarationTest {
    /** A cache with these tables; "none" for no such cache. */
    private static Declaration of(String application, String sources) {
        return new Declaration(
                application,
                Set.of(),
                sources.equals("none")
                        ? Map.of()
                        : Map.of("roles", sources.isEmpty() ? Set.of() : Set.of(sources.split(" "))));
    }

    @ParameterizedTest
    @CsvSource({
        "'', none, true",
        "'', '', false",
        "*, none, true",
        "*, '', true",
        "*, role, false",
        "role, *, false",
        "role, '', true",
        "role menu, role, true",
        "role, role menu, false",
        "none, role, false"
    })
    void aCacheNeedsTheReportsOfAllInstancesOfItsApplication(String own, String other, boolean isUnreported) {
        assertThat(of("shop", own).unreportedBy(of("shop", other))).hasSize(isUnreported ? 1 : 0);
        assertThat(of("shop", own).unreportedBy(of("billing", other))).isEmpty();
        assertThat(of("", own).unreportedBy(of("", other))).isEmpty();
    }

    @Test
    void allReleasesReadThisFormat() throws IOException {
        Declaration declaration = new Declaration("a", Set.of("t"), Map.of("c", Set.of("t")));
        assertThat(new GZIPInputStream(
                                new ByteArrayInputStream(declaration.encode().bytes()))
                        .readAllBytes())
                .asHexString()
                .isEqualTo("000161" + "00000001000174" + "00000001" + "000163" + "00000001000174");
        assertThat(Declaration.decode(declaration.encode())).isEqualTo(declaration);
    }
}
