package io.davit.agent.step.os;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.step.engine.EngineHarness;
import io.davit.agent.system.FakeTransientUnits;
import io.davit.agent.system.Finished;
import io.davit.proto.agent.v1.EnsurePackage;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.StepProgress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What apt 2.4 to 3.0 say on machines that are not as they should be. */
final class AptGetTest {

    private static final Finished OK = new Finished(0, "", "");
    private static final Finished LISTS_LOCKED =
            refused(
                    """
                    Reading package lists...
                    E: Could not get lock /var/lib/apt/lists/lock. It is held by process 811 (apt-get)
                    E: Unable to lock directory /var/lib/apt/lists/
                    """);
    private static final Finished DPKG_LOCKED =
            refused(
                    """
                    E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 42 (unattended-upgr)
                    N: Be aware that removing the lock file is not a solution and may break your system.
                    E: Unable to acquire the dpkg frontend lock (/var/lib/dpkg/lock-frontend), is another process using it?
                    """);
    private static final Finished DEAD_SOURCE =
            refused(
                    """
                    Err:2 http://vendor.example.test/gone stable Release
                      404  Not Found
                    E: The repository 'http://vendor.example.test/gone stable Release' does not have a Release file.
                    """);

    @TempDir Path directory;
    private EngineHarness harness;
    private FakeTransientUnits outside;

    @BeforeEach
    void start() throws Exception {
        harness = new EngineHarness(directory);
        outside = harness.host.transientUnits();
        harness.host
                .processes()
                .when(
                        argv -> argv.getFirst().equals("dpkg-query"),
                        _ ->
                                ran().contains("apt-get install")
                                        ? new Finished(0, "haproxy installed 2.6.12-1\n", "")
                                        : new Finished(1, "", "no packages found"));
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private static Finished refused(String words) {
        return new Finished(100, words, "");
    }

    private Outcome install() throws Exception {
        return harness.one(
                step("load-balancer", "package")
                        .setEnsurePackage(EnsurePackage.newBuilder().setPackage("haproxy"))
                        .build());
    }

    /** "apt-get update", "dpkg -a", … in order. */
    private List<String> ran() {
        return outside.ran().stream()
                .filter(argv -> List.of("apt-get", "dpkg").contains(argv.getFirst()))
                .map(argv ->
                        argv.getFirst()
                                + " "
                                + (argv.contains("--fix-broken")
                                        ? "--fix-broken"
                                        : argv.contains("install") ? "install" : argv.getLast()))
                .toList();
    }

    private List<String> told() {
        return harness.progress.stream().map(StepProgress::getDetail).toList();
    }

    @Test
    void locksOfOthersAreWaitedForAndTheirHoldersNamedOnce() throws Exception {
        outside.next("apt-get", LISTS_LOCKED, LISTS_LOCKED, OK, DPKG_LOCKED, DPKG_LOCKED);

        assertThat(install().getChanged().getWhat()).isEqualTo("installed haproxy 2.6.12-1");

        assertThat(told())
                .containsOnlyOnce(
                        "cannot read the package index yet: /var/lib/apt/lists/lock is held by"
                                + " process 811 (apt-get)",
                        "cannot install haproxy yet: /var/lib/dpkg/lock-frontend is held by process"
                                + " 42 (unattended-upgr)");
    }

    @Test
    void aLockThatIsHeldForEverEndsTheStepAtItsDeadlineAndItMayBeTriedAgain() throws Exception {
        outside.next("apt-get", Collections.nCopies(100, LISTS_LOCKED).toArray(Finished[]::new));

        assertThat(install().getRetry().getWhy()).endsWith("held by process 811 (apt-get)");

        assertThat(ran()).hasSizeBetween(15, 25);
    }

    @Test
    void theListOfUsersIsLockedByOthersToo() throws Exception {
        outside.next(
                "useradd",
                new Finished(1, "useradd: cannot lock /etc/passwd; try again later.\n", ""));

        assertThat(harness.one(prepare("etcd")).hasChanged()).isTrue();

        assertThat(told())
                .contains("cannot create user etcd yet: /etc/passwd is held by another program");
    }

    @Test
    void aDeadSourceIsPassedOverAndTold() throws Exception {
        outside.next("apt-get", DEAD_SOURCE);

        assertThat(install().getChanged().getWhat())
                .startsWith(
                        "installed haproxy 2.6.12-1, skipping an apt source: E: The"
                                + " repository")
                .contains("vendor.example.test");
    }

    @Test
    void whatAptGrumblesAboutEveryDayIsNoDeadSource() throws Exception {
        outside.next(
                "apt-get",
                new Finished(
                        0,
                        """
                        W: http://198.18.0.1/InRelease: Key is stored in legacy trusted.gpg keyring
                        W: Target Packages (main/binary-amd64/Packages) is configured multiple times
                        """,
                        ""));

        assertThat(install().getChanged().getWhat()).isEqualTo("installed haproxy 2.6.12-1");
    }

    @Test
    void whereThePackageIsNowhereTheDeadSourceIsNamedWithIt() throws Exception {
        outside.next(
                "apt-get",
                DEAD_SOURCE,
                refused("Reading...\nE: Unable to locate package haproxy\n"));

        assertThat(install().getFailed().getWhy())
                .startsWith(
                        "cannot install haproxy: E: Unable to locate package haproxy; apt skipped a"
                                + " source")
                .contains("vendor.example.test");
    }

    @Test
    void whatDpkgSaysFirstIsTheReason() throws Exception {
        outside.next(
                "apt-get",
                OK,
                refused(
                        """
                        dpkg (subprocess): unable to execute new haproxy package pre-installation script (/var/lib/dpkg/tmp.ci/preinst): Permission denied
                        dpkg: error processing archive haproxy_2.6.12-1_amd64.deb (--unpack):
                        E: Sub-process /usr/bin/dpkg returned an error code (1)
                        """));

        var failed = install().getFailed();

        assertThat(failed.getWhy()).endsWith("(/var/lib/dpkg/tmp.ci/preinst): Permission denied");
        assertThat(failed.getLogLinesList()).hasSize(3);
    }

    @Test
    void anInstallationThatLostItsPowerIsEndedFirst() throws Exception {
        outside.next(
                "apt-get",
                OK,
                refused(
                        "E: dpkg was interrupted, you must manually run 'sudo dpkg --configure -a'"
                                + " to correct the problem. \n"),
                refused(
                        "E: Unmet dependencies. Try 'apt --fix-broken install' with no packages (or"
                                + " specify a solution).\n"));

        assertThat(install().hasChanged()).isTrue();

        assertThat(ran())
                .containsExactly(
                        "apt-get update",
                        "apt-get install",
                        "dpkg -a",
                        "apt-get install",
                        "apt-get --fix-broken",
                        "apt-get install");
        assertThat(outside.ran())
                .as("nothing of the owner's is removed for it")
                .anyMatch(argv -> argv.containsAll(List.of("--no-remove", "--fix-broken")));
    }
}
