package io.davit.controller.model.spec;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The times of the week at which a host may begin its turn, by the clocks of one time zone.
 *
 * @param days on which it opens; at least one
 * @param end on the next day where it is not after {@code start}
 */
public record MaintenanceWindow(Set<DayOfWeek> days, LocalTime start, LocalTime end, ZoneId zone) {

    private static final DateTimeFormatter OPENING =
            DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm VV", Locale.ROOT);

    public MaintenanceWindow {
        days = Collections.unmodifiableSet(EnumSet.copyOf(days));
    }

    /** As written in the spec: "mon". */
    static String text(DayOfWeek day) {
        return day.name().substring(0, 3).toLowerCase(Locale.ROOT);
    }

    /** Its start is inside, its end is not. */
    public boolean isOpen(Instant now) {
        return !opening(now).toInstant().isAfter(now);
    }

    /** For people, while it is closed: "Sat 2026-12-26 01:00 Europe/Berlin". */
    public String nextOpening(Instant now) {
        return OPENING.format(opening(now));
    }

    /** On a day on which clocks are not set. */
    Duration length() {
        return Duration.between(start, end).plusDays(end.isAfter(start) ? 0 : 1);
    }

    /** Of the first one that has not closed. One that summer time leaves nothing of is none. */
    private ZonedDateTime opening(Instant now) {
        return Stream.iterate(LocalDate.ofInstant(now, zone).minusDays(1), day -> day.plusDays(1))
                .filter(day -> days.contains(day.getDayOfWeek()))
                .filter(day ->
                        closes(day).isAfter(opens(day)) && closes(day).toInstant().isAfter(now))
                .map(this::opens)
                .findFirst()
                .orElseThrow();
    }

    private ZonedDateTime opens(LocalDate day) {
        return day.atTime(start).atZone(zone);
    }

    private ZonedDateTime closes(LocalDate opened) {
        return opened.atTime(start).plus(length()).atZone(zone);
    }

    /** "sat, sun 01:00 to 05:00 Europe/Berlin". */
    @Override
    public String toString() {
        String when =
                days.size() == DayOfWeek.values().length
                        ? "daily"
                        : days.stream()
                                .map(MaintenanceWindow::text)
                                .collect(Collectors.joining(", "));
        return "%s %s to %s %s".formatted(when, start, end, zone);
    }
}
