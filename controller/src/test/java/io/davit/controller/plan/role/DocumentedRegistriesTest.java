package io.davit.controller.plan.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.plan.material.Material;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What K3s' documentation shows for registries.yaml, put under {@code registries} as it stands
 * there, is what the nodes get.
 *
 * @see <a href="https://docs.k3s.io/installation/registry-mirror">embedded registry mirror</a>
 * @see <a href="https://docs.k3s.io/installation/private-registry">private registry</a>
 */
class DocumentedRegistriesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "mirrors: {docker.io: , registry.k8s.io: }"
                        + "| mirrors: `docker.io`: endpoint: [] `registry.k8s.io`: endpoint: []",
                "mirrors: {'*': } | mirrors: `*`: endpoint: []",
                "mirrors: {docker.io: , mirror.example.com: {endpoint:"
                        + " ['https://mirror.example.com']}}| mirrors: `docker.io`: endpoint: []"
                        + " `mirror.example.com`: endpoint: - `https://mirror.example.com`",
                "mirrors: {docker.io: {endpoint: ['https://registry.example.com:5000'], rewrite:"
                        + " {'^rancher/(.*)': 'mirrorproject/rancher-images/$1'}}}"
                        + "| mirrors: `docker.io`: endpoint: - `https://registry.example.com:5000`"
                        + " rewrite: `^rancher/(.*)`: `mirrorproject/rancher-images/$1`",
                "mirrors: {docker.io: {endpoint: [registry.example.com/v2]}}"
                        + "| mirrors: `docker.io`: endpoint: - `https://registry.example.com/v2`",
                "configs: {docker.io: , '*': {tls: {insecure_skip_verify: true}}}"
                        + "| configs: `*`: tls: insecure_skip_verify: true"
                        + " `docker.io`: tls: insecure_skip_verify: false",
                "configs: {'registry.example.com:5000': {tls: {cert_file: , key_file: , ca_file:"
                        + " }}}| configs: `registry.example.com:5000`: tls: insecure_skip_verify:"
                        + " false",
                "configs: {'registry.example.com:5000': {tls: {cert_file: /c, key_file: /k,"
                    + " ca_file: /a}}} | configs: `registry.example.com:5000`: tls: ca_file: `/a`"
                    + " cert_file: `/c` key_file: `/k` insecure_skip_verify: false",
                "mirrors: | {}",
            })
    void isTakenAsItStandsThere(String documented, String written) {
        var spec = Specs.read(Specs.SMALL + "  registries:\n    " + documented + "\n");

        String text =
                new String(
                        Material.literals(RegistriesConfig.content(spec.cluster().registries()))
                                .orElseThrow(),
                        StandardCharsets.UTF_8);

        assertThat(text.strip().replaceAll("\\s+", " ")).isEqualTo(written.replace('`', '"'));
    }
}
