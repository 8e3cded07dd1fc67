package io.whatnot.hibernate.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SqlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "1 as \"it's\"",
                "1 as `a--b`",
                "$$it's$$",
                "1 // it's\n",
                "1 /* a /* b */ it's */",
                "1 -- c\r",
                "'it\\'s'",
                "1 # it's\n",
                "1 as [it's]",
                "q'(it's)'",
                "1--1"
            })
    void noKindOfQuoteOrCommentHidesCode(String column) {
        assertThat(SqlText.of("select " + column + " from final table (update item set name = 'x')")
                        .writes())
                .isTrue();
        assertThat(SqlText.of("select " + column + ", rand(), 'x'").isChanging())
                .isTrue();
        assertThat(SqlText.of("select " + column + " from item for update -- it's")
                        .locks())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update \"ITEM\"set a = 1",
                "update\"ITEM\" set a = 1",
                "update public . item as i set a = 1",
                "update\u00A0item set a = 1",
                "delete \"order-line\" where id = 1",
                "delete /* all */ from item",
                "insert ignore into item values (1)",
                "select 1; truncate \"order-line\""
            })
    void aWriteIsFound(String statement) {
        assertThat(SqlText.of("select 1 from old table (" + statement + ")").writes())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 'delete' from log where text like 'insert into%' and url = 'http://x'",
                "select a -- update it when the flag is set\nfrom item",
                "select truncate(price, 1), (truncate (tax, 1)), \"delete\", i.update from item i",
                "select today from item where place = 'nowhere' or title = 'not today'",
                "select a from item where mail = 'a@b' and tags @> ? and words @@ ?"
            })
    void aPlainQueryIsNone(String query) {
        assertThat(SqlText.of(query).writes()).isFalse();
        assertThat(SqlText.of(query).isChanging()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"NEXTVAL\"('s')",
                "secure_rand(8)",
                "@count",
                "sysdatetimeoffset()",
                "getutcdate()",
                "sysutcdatetime()",
                "age(born)",
                "date 'today'",
                "'NOW'::timestamp",
                "ends > ' tomorrow 12:00'",
                "cast('04:00 yesterday' as timestamp)"
            })
    void aValueCanChangeWithoutAWrite(String value) {
        assertThat(SqlText.of("select " + value).isChanging()).isTrue();
    }

    @Test
    void aQuotedNameIsOneName() {
        assertThat(SqlText.of("select 1 from \"Order-Line\"").names()).contains("order-line");
    }

    /** A scan in quadratic time would take hours. */
    @ParameterizedTest
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ValueSource(strings = {"a", "/* ", " ", "update ", "( ", "$", "a_", "' "})
    void aLongTextIsScanned(String part) {
        assertThat(SqlText.of("call length($$" + part.repeat(1_000_000 / part.length()) + "$$)")
                        .writes())
                .isFalse();
    }
}
