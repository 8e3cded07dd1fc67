package io.whatnot.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class EscapingTest {
    /** All but the empty text and the long one are what the lock registry, ShedLock's provider and the caches of 0.6 use. */
    @Test
    void aTextHasTheSameSectionInEveryRelease() {
        Map<String, String> sections = Map.of(
                "order-42_a.b*",
                "order-42_a.b*",
                "a b/c~+%",
                "a+b%2Fc%7E%2B%25",
                ".",
                "%2E",
                "..",
                "%2E%2E",
                "...",
                "...",
                "\u9501\ud83d\ude00",
                "%E9%94%81%F0%9F%98%80",
                "\ud800",
                "%uD800",
                "a".repeat(255),
                "a".repeat(255),
                "",
                "%",
                "a".repeat(256),
                "a".repeat(64) + "~02d7160d77e18c6447be80c2e355c7ed4388545271702c50253b0914c65ce5fe");

        sections.forEach((text, section) -> assertThat(SubPath.escape(text)).hasToString(section));
    }

    @Test
    void differentTextsHaveDifferentSections() {
        String letters = "a.%~/+ 2E\0\u044f\ud83d\ude00";
        SplittableRandom random = new SplittableRandom(1);
        Map<SubPath, String> texts = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            StringBuilder built = new StringBuilder(random.nextBoolean() ? "" : "a".repeat(250));
            random.ints(random.nextInt(5), 0, letters.length()).forEach(at -> built.append(letters.charAt(at)));
            String text = built.toString();

            assertThat(texts.computeIfAbsent(SubPath.escape(text), first -> text))
                    .isEqualTo(text);
        }
    }
}
