package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class KeyTextTest {
    private enum Size {
        SMALL {
            @Override
            public String toString() {
                return "S";
            }
        }
    }

    private record Offer(long product, Size size, List<Object> tags) {}

    private record Name(String text) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Name name && text.equalsIgnoreCase(name.text);
        }

        @Override
        public int hashCode() {
            return text.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    /** Processes of different versions share a cache. */
    @Test
    void theTextsNeverChange() {
        assertThat(List.of(42, 42L, "42", new BigDecimal("42"), Optional.of(42)))
                .extracting(KeyText::of)
                .containsOnly("42");
        assertThat(KeyText.of(new Offer(7, Size.SMALL, List.of(true, 'x')))).isEqualTo("[7,SMALL,[true,x]]");
        assertThat(KeyText.of(Set.of("b", "c", "a"))).isEqualTo("{a,b,c}");
        assertThat(KeyText.of(Arrays.asList(null, 0.1, 0.5f, LocalDate.of(2030, 1, 2), Instant.EPOCH, new UUID(1, 2))))
                .isEqualTo("[null,0x1.999999999999ap-4,0x1.0p-1,2030-01-02,1970-01-01T00:00:00Z,"
                        + "00000000-0000-0001-0000-000000000002]");
    }

    @Test
    void aKeyWithoutAStableTextIsRefusedWithTheWayOut() {
        for (Object key : List.of(new Object(), new Name("Ada"), new Offer(7, Size.SMALL, List.of(new Object())))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> KeyText.of(key))
                    .withMessageContaining("keyText(function)");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyText.of(List.of(new byte[1])))
                .withMessageContainingAll("byte[]", "use a list");
    }
}
