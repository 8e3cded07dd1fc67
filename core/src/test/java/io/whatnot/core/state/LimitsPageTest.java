package io.whatnot.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables of docs/reference/limits.md agree with the settings of the cluster. */
final class LimitsPageTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "limits.md");
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private record Row(String name, long byDefault, long min, long max) {}

    @Test
    void thePageHasEverySettingWithItsDefaultAndRange() throws IOException {
        List<Row> settings = Arrays.stream(Setting.values())
                .map(setting -> new Row(setting.text(), setting.in(Settings.DEFAULT), setting.min(), setting.max()))
                .toList();

        assertThat(rows()).containsExactlyInAnyOrderElementsOf(settings);
    }

    /** A row of the page begins with one or more names, followed by their default and their range. */
    private static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith("| `")) {
                String[] cells = line.substring(2).replace("`", "").split(" \\| ", -1);
                String[] range = cells[2].split(" to ", -1);
                for (String name : cells[0].split(", ", -1)) {
                    rows.add(new Row(name, number(cells[1]), number(range[0]), number(range[1])));
                }
            }
        }
        return rows;
    }

    /** Reads "10,000" or "4 MiB". */
    private static long number(String text) {
        String[] words = text.replace(",", "").split(" ", -1);
        int shift = words.length == 1 ? 0 : 10 * (UNITS.indexOf(words[1]) + 1);
        return Long.parseLong(words[0]) << shift;
    }
}
