package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import com.google.protobuf.TextFormat;
import io.davit.proto.agent.v1.CannotTell;
import io.davit.proto.agent.v1.Failed;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import io.davit.proto.agent.v1.ProbeDetails;
import io.davit.proto.agent.v1.ProbeReading;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an agent of release 6719f907 sends means the same as the message of a later agent. */
class FirstReleaseAgentsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    numbers | has-leader>true,db-bytes>4096,db-quota-bytes>x | etcd_numbers {has_leader: true db_size_bytes: 4096}
                    member | member-id>a1,served-read>true,members>a1=e1=https://h:2380=false;b2==https://i:2380=true | \
                    etcd_member {member_id: "a1" served_read: true members {id: "a1" name: "e1"} members {id: "b2" is_learner: true}}
                    backends | s1>UP L7OK/200,s2>UP 1/2 L4CON,s3>MAINT | backend {servers {name: "s1" up: true status: "UP" check: "L7OK/200"} \
                    servers {name: "s2" up: true status: "UP 1/2" check: "L4CON"} servers {name: "s3" status: "MAINT"}}
                    virtual-ip | address>198.18.0.100,held>true | virtual_ip {address: "198.18.0.100" held: true}
                    own-node | uid>u1,ready>False,reason>KubeletNotReady | node {uid: "u1" ready {status: "False" reason: "KubeletNotReady"}}
                    nodes | s1>Ready,w1>False KubeletNotReady: cni: none | node_conditions {ready {key: "s1" value {status: "True"}} \
                    ready {key: "w1" value {status: "False" reason: "KubeletNotReady" message: "cni: none"}}}
                    log | 01>second,00>first | log_lines {lines: "first" lines: "second"}
                    """)
    void detailsInAMap(String probe, String entries, String typed) throws Exception {
        var old = ProbeReading.newBuilder().setProbe(probe);
        for (String entry : entries.split(",")) {
            old.putTextDetails(entry.split(">")[0], entry.split(">")[1]);
        }

        assertThat(ProbeFromWire.reading(old.build()).details())
                .isEqualTo(ProbeFromWire.details(TextFormat.parse(typed, ProbeDetails.class)));
    }

    @Test
    void theKindOfAnObstacleAsAString() throws Exception {
        ByteString stringInFieldOne = StringValue.of("port in use").toByteString();

        assertThat(FirstReleaseAgents.kind(Obstacle.parseFrom(stringInFieldOne)))
                .isEqualTo(ObstacleKind.OBSTACLE_KIND_PORT_IN_USE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cannot write "worker.labels-and-taints": role worker has no such slot | true
                    cannot write load-balancer.haproxy-config: line 46: use-server is not allowed | true
                    cannot start k3s: control-plane.token is not there | false
                    """)
    void refusalsWithoutTheFlag(String why, boolean refused) {
        assertThat(FirstReleaseAgents.isRefused(CannotTell.newBuilder().setWhy(why).build()))
                .isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({"'stale, plan again: etcd.config has changed', true", "cannot start etcd, false"})
    void staleStepsWithoutTheFlag(String why, boolean stale) {
        assertThat(FirstReleaseAgents.isStale(Failed.newBuilder().setWhy(why).build()))
                .isEqualTo(stale);
    }
}
