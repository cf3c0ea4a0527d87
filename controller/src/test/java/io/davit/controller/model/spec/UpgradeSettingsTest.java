package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Specs;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeSettingsTest {

    private static ReadSpec read(String settings) {
        String yaml = Specs.HA + "  upgrade: {" + settings + "}\n";
        return new SpecReader(K3sKeys.standard()).read(yaml.getBytes(StandardCharsets.UTF_8));
    }

    private static MaintenanceWindow window(String fields) {
        return read("window: {timeZone: Europe/Berlin, " + fields + "}")
                .spec()
                .orElseThrow()
                .cluster()
                .upgrade()
                .window()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    canary: s1 | canary | "s1" is not a host
                    canary: w9 | canary | "w9" is not a host
                    drain: {timeout: 2h} | drain.timeout | "2h"
                    drain: {grace: 0s} | drain.grace | "0s"
                    drain: {timeout: 1m, grace: 60s} | drain.grace | "60s" is out of range
                    drain: {onBlocked: ignore} | drain.onBlocked | "ignore"
                    window: {start: 01:00, end: 05:00} | window.timeZone | is required
                    window: {start: 01:00, end: 05:00, timeZone: Berlin} | window.timeZone | "Berlin"
                    window: {start: 01:00, end: 24:00, timeZone: UTC} | window.end | "24:00"
                    window: {days: [so], start: 01:00, end: 05:00, timeZone: UTC} | window.days[0] | "so"
                    soak: 50m, window: {start: 23:30, end: 00:30, timeZone: UTC} | window | 60 minutes
                    checks: [{kind: Pod, namespace: a, name: b}] | checks[0].kind | "Pod"
                    checks: [{kind: CronJob, namespace: a, name: ../b}] | checks[0].name | "../b"
                    """)
    void whatIsWrongIsToldWithPlaceValueAndRemedy(String settings, String path, String said) {
        assertThat(read(settings).problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.path()).isEqualTo("upgrade." + path);
                    assertThat(problem.message()).contains(said);
                    assertThat(problem.remedy()).isNotBlank();
                });
    }

    @Test
    void aWindowOverMidnightBelongsToTheDayOnWhichItOpens() {
        var window = window("days: [sat], start: 22:00, end: 04:00");

        assertThat(window.isOpen(Instant.parse("2026-12-26T01:00:00Z"))).isFalse();
        assertThat(window.isOpen(Instant.parse("2026-12-26T20:59:59Z"))).isFalse();
        assertThat(window.isOpen(Instant.parse("2026-12-26T21:00:00Z"))).isTrue();
        assertThat(window.isOpen(Instant.parse("2026-12-27T02:59:59Z"))).isTrue();
        assertThat(window.nextOpening(Instant.parse("2026-12-27T03:00:00Z")))
                .isEqualTo("Sat 2027-01-02 22:00 Europe/Berlin");
    }

    /** On 28 March 2027 clocks go from 02:00 to 03:00 there. */
    @Test
    void aWindowFollowsTheClocksOnTheWall() {
        assertThat(window("start: 22:00, end: 04:00").isOpen(Instant.parse("2027-03-28T02:30:00Z")))
                .isFalse();
        assertThat(
                        window("days: [sun], start: 02:00, end: 03:00")
                                .nextOpening(Instant.parse("2027-03-27T12:00:00Z")))
                .isEqualTo("Sun 2027-04-04 02:00 Europe/Berlin");
    }
}
