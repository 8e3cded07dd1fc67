package io.whatnot.cli.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PastTimeTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2030-07-02T14:15:00+02:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            14:05                          | 2030-07-02T14:05+02:00
            9:05                           | 2030-07-02T09:05+02:00
            14:05:30                       | 2030-07-02T14:05:30+02:00
            14:15:30                       | 2030-07-02T14:15:30+02:00
            23:50                          | 2030-07-01T23:50+02:00
            12:05Z                         | 2030-07-02T12:05Z
            13:05 UTC                      | 2030-07-01T13:05Z
            2030-01-01 14:05               | 2030-01-01T14:05+01:00
            2030-07-02 14:05:30,250        | 2030-07-02T14:05:30.250+02:00
            2030-07-02T07:05:30-05:00      | 2030-07-02T07:05:30-05:00
            2030-07-02 07:05 +0100         | 2030-07-02T07:05+01:00
            2030-07-02 20:05 Asia/Tokyo    | 2030-07-02T20:05+09:00
            10m                            | 2030-07-02T14:05+02:00
            1h30m ago                      | 2030-07-02T12:45+02:00
            now                            | 2030-07-02T14:15+02:00
            """)
    void readsWhatPeopleType(String text, String expected) {
        assertThat(PastTime.parse(text, NOW).toOffsetDateTime()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10               | is not a time
            ''               | is not a time
            25:00            | is not a time
            2:05 pm          | is not a time
            2030-02-30 10:00 | is not a time
            2030-07-01       | is not a time
            2030-07-02 15:00 | is in the future: it is now 2030-07-02 14:15:00 in Europe/Berlin
            99999d           | is before 1970
            """)
    void refusesTheRest(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PastTime.parse(text, NOW))
                .withMessageContaining(message);
    }
}
