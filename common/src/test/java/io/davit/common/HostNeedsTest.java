package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostNeedsTest {

    @ParameterizedTest
    @ValueSource(strings = {"22.04", "24.04", "26.04"})
    void supportsAndNamesEachUbuntuLts(String version) {
        assertThat(HostNeeds.supports("ubuntu", version)).isTrue();
        assertThat(HostNeeds.SYSTEMS_TEXT).contains(version);
    }

    @Test
    void refusesAnInterimRelease() {
        assertThat(HostNeeds.supports("ubuntu", "25.10")).isFalse();
    }
}
