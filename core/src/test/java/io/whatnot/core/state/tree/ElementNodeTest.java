package io.whatnot.core.state.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.SubPath;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElementNodeTest {
    private static final List<String> CHARACTERS =
            List.of("", " ", "a", "~", "\u00e9", "\u4e2d", "\uffee", "\ud83d\ude00");

    @Test
    void aSmallerNameNeverHasAGreaterAbbreviation() {
        List<String> names = new ArrayList<>();
        for (int length = 0; length <= 10; length++) {
            for (String first : CHARACTERS) {
                for (String second : CHARACTERS) {
                    names.add("a".repeat(length) + first + second);
                }
            }
        }
        names.sort(SubPath::compareNames);

        assertThat(names.stream().map(ElementNode::abbreviate).toList()).isSorted();
    }

    @Test
    void namesThatDifferInTheFirstNineCharactersHaveDifferentAbbreviations() {
        assertThat(ElementNode.abbreviate("123456788")).isLessThan(ElementNode.abbreviate("123456789"));
    }
}
