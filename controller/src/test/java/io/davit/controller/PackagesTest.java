package io.davit.controller;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** Holds the packages of the daemon and of the {@code davit} command to one direction. */
class PackagesTest {

    private final JavaClasses classes =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("io.davit.controller", "io.davit.cli");

    @Test
    void noTwoPackagesNeedEachOther() {
        slices().matching("io.davit.(**)").should().beFreeOfCycles().check(classes);
    }

    @Test
    void messagesForOperatorsAreMadeAndReadAtTheEdges() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.davit.controller.server.api", "io.davit.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.davit.proto.operator..")
                .check(classes);
    }
}
