package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.node.access.AccessTargets.WebTokens;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonWebTokensTest {
    private static final String HEADER = "{'alg':'RS256'}";
    private static final String CLAIMS = "{'iss':'issuer','aud':'whatnot','sub':'ada','exp':9999999999}";

    @Test
    void aTokenWithNullInPlaceOfAValueIsRefused() {
        assertRefused("null", "{}");
        assertRefused("{'alg':'dir','enc':null}", "{}");
        assertRefused(HEADER, CLAIMS.replace("'ada'", "null"));
        assertRefused(HEADER, CLAIMS.replace("9999999999", "null"));
    }

    @Test
    void accessTokensAreAcceptedAndTokensForOtherPurposesAreNot() throws Exception {
        for (String type : List.of("JWT", "at+jwt", "application/at+jwt")) {
            assertThat(check("{'alg':'RS256','typ':'" + type + "'}", CLAIMS).user())
                    .isEqualTo("ada");
        }
        assertRefused("{'alg':'RS256','typ':'logout+jwt'}", CLAIMS);
    }

    private static void assertRefused(String header, String claims) {
        assertThatThrownBy(() -> check(header, claims)).isInstanceOf(TokenException.class);
    }

    private static Identity check(String header, String claims) throws TokenException {
        return WebTokens.ALL.tokens.check(WebTokens.ALL.signed(header.replace('\'', '"'), claims.replace('\'', '"')));
    }
}
