package io.davit.controller;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the direction of dependencies between the controller's areas. */
class AreasTest {

    private static final String ROOT = "io.davit.controller.";

    /** For each area, the other areas that it may use. CONTRIBUTING.md shows the same order. */
    private static final Map<String, String> MAY_USE =
            Map.of(
                    "model", "",
                    "state", "",
                    "plan", "model",
                    "security", "state",
                    "fleet", "model state plan security",
                    "engine", "model plan fleet",
                    "artifact", "model state plan security engine",
                    "cluster", "model state plan security fleet engine artifact",
                    "backup", "model state plan security fleet engine artifact cluster",
                    "server", "model state plan security fleet engine artifact cluster backup");

    private final JavaClasses controller =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("io.davit.controller");

    private static String[] packages(Stream<String> areas) {
        return areas.map(area -> ROOT + area + "..").toArray(String[]::new);
    }

    @Test
    void everyClassBelongsToAnArea() {
        classes()
                .should()
                .resideInAnyPackage(packages(MAY_USE.keySet().stream()))
                .check(controller);
    }

    @Test
    void anAreaUsesOnlyTheAreasThatItMayUse() {
        MAY_USE.forEach((area, allowed) -> {
            List<String> usable = List.of((area + " " + allowed).split(" "));
            classes()
                    .that()
                    .resideInAPackage(ROOT + area + "..")
                    .should()
                    .onlyDependOnClassesThat(
                            JavaClass.Predicates.resideOutsideOfPackages(
                                            ROOT + ".", "io.davit.cli..")
                                    .or(
                                            JavaClass.Predicates.resideInAnyPackage(
                                                    packages(usable.stream()))))
                    .check(controller);
        });
    }
}
