package io.whatnot.node.faults.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Objects that stay silent after a fault, or that end because of it, are found, and no others. */
final class OpenObjectCheckerTest {
    private static List<String> violations(String... lines) {
        return Judged.of(new Losses(), Judged.NOTHING, lines).violations();
    }

    @Test
    void objectsThatWorkInEachCheckPass() {
        assertThat(violations(
                        "c1 100 o 1 wanted watch",
                        "c1 110 o 2 wanted cache",
                        "c1 200 o 0 check",
                        "c1 205 o 0 delayed UNAVAILABLE",
                        "c1 206 o 2 delayed UNAVAILABLE",
                        "c1 210 o 2 works",
                        "c1 220 o 1 works",
                        "c1 230 o 0 checked true"))
                .isEmpty();
    }

    @Test
    void anObjectThatWorkedOnlyBeforeTheCheckIsFoundOnce() {
        assertThat(violations(
                        "c1 100 o 1 wanted kept-element",
                        "c1 200 o 0 check",
                        "c1 210 o 1 works",
                        "c1 220 o 0 checked false",
                        "c1 300 o 0 check",
                        "c1 310 o 1 delayed TIMEOUT",
                        "c1 320 o 0 checked false",
                        "c1 400 o 0 check",
                        "c1 420 o 0 checked false"))
                .singleElement()
                .asString()
                .contains("works again or tells its user", "kept-element c1#1", "until 320", "TIMEOUT");
    }

    @Test
    void anotherClientsObjectDoesNotCount() {
        assertThat(violations(
                        "c1 100 o 1 wanted candidacy",
                        "c2 100 o 1 wanted candidacy",
                        "c1 200 o 0 check",
                        "c2 200 o 0 check",
                        "c1 210 o 1 works",
                        "c1 220 o 0 checked false",
                        "c2 220 o 0 checked false"))
                .singleElement()
                .asString()
                .contains("candidacy c2#1");
    }

    @Test
    void anObjectThatEndsIsFoundEvenIfItTellsItsUser() {
        assertThat(violations(
                        "c1 100 o 1 wanted cache",
                        "c1 150 o 1 ended UNAUTHENTICATED the token has expired",
                        "c1 200 o 0 check",
                        "c1 220 o 0 checked false"))
                .singleElement()
                .asString()
                .contains("no passing fault ends", "cache c1#1", "UNAUTHENTICATED");
    }

    @Test
    void aLeaseMayBeLostIfItsUserIsTold() {
        assertThat(violations(
                        "c1 100 o 1 wanted lease",
                        "c1 200 o 0 check",
                        "c1 210 o 1 lost SESSION_EXPIRED",
                        "c1 220 o 0 checked false",
                        "c1 300 o 0 check",
                        "c1 310 o 1 works",
                        "c1 320 o 0 checked true"))
                .isEmpty();
    }

    @Test
    void aLostLeaseIsFoundWhereLeasesMustLast() {
        assertThat(violations(
                        "c1 100 o 1 wanted lease",
                        "c1 150 o 1 lost SESSION_EXPIRED",
                        "c1 200 o 0 check",
                        "c1 210 o 1 works",
                        "c1 220 o 0 checked true"))
                .singleElement()
                .asString()
                .contains("a lease with the default ttl was lost");
    }

    @Test
    void aClientThatClosesOrIsKilledInACheckIsNotJudged() {
        assertThat(violations(
                        "c1 100 o 1 wanted watch",
                        "c2 100 o 1 wanted watch",
                        "c1 200 o 0 check",
                        "c2 200 o 0 closing",
                        "c2 210 o 1 ended UNAVAILABLE this client is closed"))
                .isEmpty();
    }
}
