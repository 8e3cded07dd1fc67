package io.whatnot.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WhatnotBootstrapTest {
    @ParameterizedTest
    @ValueSource(strings = {"6.5.3.Final", "8.0.0.Final", "70.1"})
    void anUntestedVersionIsRefused(String version) {
        assertThatThrownBy(() -> WhatnotBootstrap.requireTested(version)).hasMessageContainingAll(version, "6.6 and 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.6.0.Final", "7.4.15.Final", "[WORKING]"})
    void theOthersAreAccepted(String version) {
        assertThatCode(() -> WhatnotBootstrap.requireTested(version)).doesNotThrowAnyException();
    }
}
