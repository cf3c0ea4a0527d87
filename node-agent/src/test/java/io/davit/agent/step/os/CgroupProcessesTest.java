package io.davit.agent.step.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.agent.system.FileStatus;
import io.davit.agent.system.FileView;
import io.davit.agent.system.HostFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cgroup layouts that hosts have, and cgroups that change while they are read. */
final class CgroupProcessesTest {

    private static final List<String> CGROUPS = List.of("system.slice/k3s.service", "kubepods");

    @TempDir Path root;

    private HostFiles files() {
        return new HostFiles(root, UnaryOperator.identity());
    }

    private void write(String path, String text) throws IOException {
        Path file = files().resolve(path);
        Files.createDirectories(file.resolveSibling(".").normalize());
        Files.writeString(file, text);
    }

    private void cgroup(String path, String pids) throws IOException {
        write("/sys/fs/cgroup/" + path + "/cgroup.procs", pids);
    }

    private void podsOnV2() throws IOException {
        write("/sys/fs/cgroup/cgroup.controllers", "cpu\n");
        cgroup("kubepods", "");
        cgroup("kubepods/a", "900\n");
        cgroup("kubepods/b", "901\n0\n");
    }

    @Test
    void searchesEveryHierarchyOfTheHybridLayout() throws IOException {
        cgroup("unified/system.slice/k3s.service", "811\n");
        cgroup("systemd/system.slice/k3s.service", "811\n812\n");
        cgroup("systemd/system.slice/ssh.service", "42\n");
        cgroup("cpu,cpuacct/kubepods", "");
        cgroup("cpu,cpuacct/kubepods/pod1", "900\n");
        files().link("/sys/fs/cgroup/cpu", "cpu,cpuacct");

        assertThat(new CgroupProcesses(files()).in(CGROUPS)).containsExactly("811", "812", "900");
    }

    @Test
    void ignoresTheNestedClusterOfAnotherContainerManagerOnV2() throws IOException {
        podsOnV2();
        cgroup("lxc.payload.other/kubepods", "77\n");

        assertThat(new CgroupProcesses(files()).in(CGROUPS)).containsExactly("900", "901");
    }

    @Test
    void findsTheContainersOfAShimInAnyCgroup() throws IOException {
        cgroup("systemd/system.slice/k3s.service", "811\n");
        write("/proc/811/stat", "811 (containerd-shim) S 1 811 1 0\n");
        write("/proc/900/stat", "900 (a) S 1 (b) S 811 900 900 0\n");
        write("/proc/901/stat", "901 (worker) R 900 900 900 0\n");
        write("/proc/42/stat", "42 (sshd) S 1 42 42 0\n");
        write("/proc/43/exited", "");

        assertThat(new CgroupProcesses(files()).in(CGROUPS)).containsExactly("811", "900", "901");
    }

    @Test
    void treatsACgroupThatVanishesAsEmpty() throws IOException {
        podsOnV2();

        assertThat(new CgroupProcesses(new Failing(files(), true)).in(CGROUPS))
                .containsExactly("901");
    }

    @Test
    void reportsACgroupThatExistsButCannotBeRead() throws IOException {
        podsOnV2();

        assertThatThrownBy(() -> new CgroupProcesses(new Failing(files(), false)).in(CGROUPS))
                .hasMessage("No such device");
    }

    @Test
    void doesNotListAThreadedCgroup() throws IOException {
        podsOnV2();
        write("/sys/fs/cgroup/kubepods/a/cgroup.type", "threaded\n");

        assertThat(new CgroupProcesses(new Failing(files(), false)).in(CGROUPS))
                .containsExactly("901");
    }

    /** Fails to read the processes of kubepods/a, and optionally removes that cgroup first. */
    private record Failing(HostFiles files, boolean removes) implements FileView {

        @Override
        public byte[] read(String path, int limitBytes) throws IOException {
            if (!path.endsWith("/kubepods/a/cgroup.procs")) {
                return files.read(path, limitBytes);
            }
            if (removes) {
                files.deleteFlatDirectory("/sys/fs/cgroup/kubepods/a");
            }
            throw new IOException("No such device");
        }

        @Override
        public Optional<FileStatus> status(String path) throws IOException {
            return files.status(path);
        }

        @Override
        public List<String> list(String directory) throws IOException {
            return files.list(directory);
        }

        @Override
        public Optional<String> digest(String path) throws IOException {
            return files.digest(path);
        }

        @Override
        public Optional<String> linkTarget(String path) throws IOException {
            return files.linkTarget(path);
        }

        @Override
        public long freeBytes(String path) throws IOException {
            return files.freeBytes(path);
        }

        @Override
        public long sizeBytes(String path) throws IOException {
            return files.sizeBytes(path);
        }

        @Override
        public boolean ownedBy(FileStatus status, String owner, String group) {
            return files.ownedBy(status, owner, group);
        }
    }
}
