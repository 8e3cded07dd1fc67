package io.whatnot.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Token;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JsonTest {
    private static final long LARGE = (8_700L << 44) + 1;

    @Test
    void aNumberThatReadersMayRoundStaysANumberAndGetsAStringTwin() {
        assertThat(Json.of(new Result.Written(new Revision(LARGE), 2)))
                .isEqualTo("{\"revision\":153052018586419201,\"revisionText\":\"153052018586419201\",\"version\":2}");
        assertThat(Json.of(Map.of("token", Optional.of(new Token(LARGE)))))
                .isEqualTo("{\"token\":153052018586419201,\"tokenText\":\"153052018586419201\"}");
        assertThat(Json.of(Map.of("session", LARGE))).contains("\"sessionText\":\"153052018586419201\"");
    }

    @Test
    void anExactNumberHasNoTwin() {
        assertThat(Json.of(Map.of("revision", (1L << 53) - 1))).isEqualTo("{\"revision\":9007199254740991}");
    }
}
