package io.davit.controller.model.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What came of reading a file.
 *
 * @param spec present when there is no problem; see {@link SpecReader#readAccepted}
 * @param problems in the order of the file
 * @param places of all fields, for problems that show only beside the accepted spec
 * @param notes on its versions
 */
public record ReadSpec(
        Optional<ValidSpec> spec, List<Problem> problems, Places places, VersionNotes notes) {

    public ReadSpec {
        problems = List.copyOf(problems);
    }

    /**
     * Judged: without a spec where there is a problem that is not passed over. What is passed over
     * becomes a warning.
     */
    public ReadSpec passingOver(Predicate<Problem> passed) {
        if (spec.isEmpty() || !problems.stream().allMatch(passed)) {
            return new ReadSpec(Optional.empty(), problems, places, notes);
        }
        var warnings = new ArrayList<>(notes.warnings());
        problems.forEach(it -> warnings.add(it.message() + "; " + it.remedy()));
        return new ReadSpec(
                spec, List.of(), places, new VersionNotes(notes.k3s(), notes.etcd(), warnings));
    }
}
