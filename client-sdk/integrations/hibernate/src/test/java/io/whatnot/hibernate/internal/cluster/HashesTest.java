package io.whatnot.hibernate.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.KeyHash;
import java.math.BigDecimal;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HashesTest {
    @Test
    void aTextThatCollationsSpellInSeveralWaysIsDroppedByEveryWriteOfItsRole() {
        long role = Hashes.role("shop.Login");
        for (String[] spellings : new String[][] {{"Søren", "soren"}, {"aeon", "æon"}, {"ひ", "ヒ"}, {"ANN ", "ann"}}) {
            for (int written = 0; written < 2; written++) {
                Changes changes = new Changes();
                changes.add(role, spellings[written]);

                assertThat(changes.hasAny(new long[] {role, Hashes.ofRow(role, spellings[1 - written])}))
                        .isTrue();
            }
        }
        Changes other = new Changes();
        other.add(role, "bob");
        assertThat(other.hasAny(new long[] {role, Hashes.ofRow(role, "ann")})).isFalse();
    }

    /** Instances of different versions must agree on them. */
    @Test
    void theHashedTextsNeverChange() {
        long role = Hashes.role("shop.Product");

        assertThat(role).isEqualTo(KeyHash.of("role shop.Product").asGroup());
        assertThat(Hashes.table("app.\"Product\""))
                .isEqualTo(KeyHash.of("table product").asGroup());
        assertThat(Hashes.queryRegion("lists"))
                .isEqualTo(KeyHash.of("queries lists").asGroup());
        assertThat(Hashes.ANY_TABLE).isEqualTo(KeyHash.of("any table ").asGroup());
        assertThat(Hashes.key(role, new Object[] {
                    7L, "Caf\u00e9 ", new BigDecimal("1.50"), new byte[] {10}, TimeUnit.DAYS, new Object(), null
                }))
                .isEqualTo(KeyHash.of(role + " 7,CAFE,1.5,0a,DAYS,,").asKey());
    }
}
