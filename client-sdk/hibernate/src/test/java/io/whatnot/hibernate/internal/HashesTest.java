package io.whatnot.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.KeyHash;
import java.math.BigDecimal;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HashesTest {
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
                    7L, "Caf\u00e9 ", new BigDecimal("1.50"), new byte[] {10}, TimeUnit.DAYS, new Object()
                }))
                .isEqualTo(KeyHash.of(role + " 7,CAFE,1.5,0a,DAYS,").asKey());
    }
}
