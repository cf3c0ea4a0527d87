package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.model.spec.Survival.Part;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SurvivalTest {

    private static Set<String> stopped(String... lost) {
        return Survival.without(Specs.ha().cluster(), Set.of(lost)).stopped().stream()
                .map(Part::name)
                .collect(java.util.stream.Collectors.toSet());
    }

    @Test
    void everyRoleHasItsOwnMeasure() {
        assertThat(stopped()).isEmpty();
        assertThat(stopped("e1", "s1", "s2", "w1")).isEmpty();
        assertThat(stopped("e1", "e3")).containsExactlyInAnyOrder("etcd", "API", "endpoint");
        assertThat(stopped("s1", "s2", "s3")).containsExactlyInAnyOrder("API", "endpoint");
        assertThat(stopped("w1", "w2")).containsExactly("workers");
    }

    @Test
    void withoutALoadBalancerTheEndpointIsAServers() {
        var spec = Specs.small().cluster();
        assertThat(Survival.without(spec, Set.of("s1")).stopped())
                .extracting(Part::name)
                .containsExactly("API", "endpoint");
        assertThat(Survival.without(spec, Set.of("e2")).parts().getFirst())
                .isEqualTo(new Part("etcd", true, "2 of 3 members, 2 required"));
    }
}
