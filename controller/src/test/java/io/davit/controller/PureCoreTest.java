package io.davit.controller;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.davit.controller.model.spec.Role;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the pure core to its package descriptions: no I/O, no clock, no generated code, one
 * direction.
 */
class PureCoreTest {

    private static final String[] PURE = {
        "io.davit.controller.model.spec..",
        "io.davit.controller.model.observed..",
        "io.davit.controller.plan..",
        "io.davit.controller.plan.role..",
        "io.davit.controller.model.version..",
    };

    private static final Set<String> CLOCKS =
            Set.of(
                    "java.time.Clock.systemUTC",
                    "java.time.Clock.systemDefaultZone",
                    "java.lang.System.currentTimeMillis",
                    "java.lang.System.nanoTime",
                    "java.lang.System.getenv",
                    "java.lang.System.getProperty",
                    "java.lang.Math.random",
                    "java.lang.Thread.sleep",
                    "java.util.UUID.randomUUID");

    private final JavaClasses classes =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("io.davit.controller");

    private void check(ArchRule rule) {
        rule.check(classes);
    }

    @Test
    void thePureCoreTouchesNothingOutside() {
        check(
                noClasses()
                        .that()
                        .resideInAnyPackage(PURE)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(
                                "io.grpc..",
                                "com.google.protobuf..",
                                "io.davit.proto..",
                                "java.io..",
                                "java.nio.file..",
                                "java.nio.channels..",
                                "java.net..",
                                "java.sql..",
                                "java.util.concurrent..")
                        .orShould()
                        .dependOnClassesThat()
                        .areAssignableTo(RandomGenerator.class)
                        .orShould()
                        .dependOnClassesThat()
                        .areAssignableTo(ProcessBuilder.class));
    }

    @Test
    void thePureCoreReadsNoClockAndNoEnvironment() {
        check(
                noClasses()
                        .that()
                        .resideInAnyPackage(PURE)
                        .should()
                        .accessTargetWhere(
                                new DescribedPredicate<JavaAccess<?>>(
                                        "a clock, chance or the environment is read") {
                                    @Override
                                    public boolean test(JavaAccess<?> access) {
                                        String owner = access.getTargetOwner().getName();
                                        return access.getName().equals("now")
                                                        && owner.startsWith("java.time.")
                                                || CLOCKS.contains(owner + "." + access.getName());
                                    }
                                }));
    }

    @Test
    void stagesGoOneWay() {
        check(
                noClasses()
                        .that()
                        .resideInAPackage("io.davit.controller.model.spec..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(
                                "io.davit.controller.model.observed..",
                                "io.davit.controller.plan..",
                                "io.davit.controller.plan.role..",
                                "io.davit.controller.engine..",
                                "io.davit.controller.fleet.session.."));
        check(
                noClasses()
                        .that()
                        .resideInAPackage("io.davit.controller.plan..")
                        .and()
                        .resideOutsideOfPackage("io.davit.controller.plan.role..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(
                                "io.davit.controller.plan.role..",
                                "io.davit.controller.engine..",
                                "io.davit.controller.fleet.session.."));
        check(
                noClasses()
                        .that()
                        .resideInAPackage("io.davit.controller.plan.role..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(
                                "io.davit.controller.engine..",
                                "io.davit.controller.fleet.session.."));
    }

    @Test
    void rolesDoNotKnowEachOther() {
        var roles = Stream.of(Role.values()).map(it -> it.text().replace("-", "")).toList();
        for (String role : roles) {
            for (String other : roles) {
                if (!role.equals(other)) {
                    check(
                            noClasses()
                                    .that()
                                    .resideInAPackage("io.davit.controller.plan.role." + role)
                                    .should()
                                    .dependOnClassesThat()
                                    .resideInAPackage("io.davit.controller.plan.role." + other));
                }
            }
        }
    }
}
