package io.davit.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.davit.cli.common.Output;
import io.davit.proto.operator.v1.EtcdStatusResponse;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class EtcdStatusCommandTest {

    @Test
    void showsUnreachableMembersAndTheRemedyForAnAlarm() throws Exception {
        String text =
                print(
                        """
                        clusters {
                          cluster: "prod" alarms: "NOSPACE"
                          members {
                            host: "e1" state: "serving" member_id: "1a" leader: true version: "3.6.5"
                            size_bytes: 2147483648 size_in_use_bytes: 2040109465 quota_bytes: 2147483648
                          }
                          members { host: "e2" state: "unreachable" error: "the host is offline" }
                        }
                        """);

        assertThat(text)
                .isEqualTo(
                        """
                        CLUSTER  HOST  MEMBER  ROLE    STATE        VERSION  SIZE     IN USE   QUOTA
                        prod     e1    1a      leader  serving      3.6.5    2.0 GiB  1.9 GiB  2.0 GiB
                        prod     e2    -       -       unreachable  -        -        -        -

                        prod/e2: the host is offline
                        prod: alarm NOSPACE: etcd rejects writes; run `davit etcd defrag prod`
                        prod: more than 80% of the quota is in use; if defragmentation does not help, raise etcd.quota-backend-bytes
                        """);
    }

    @Test
    void doesNotClaimThatThereAreNoAlarmsIfNoMemberAnswers() throws Exception {
        assertThat(
                        print(
                                "clusters { cluster: 'prod' members { host: 'e1' state:"
                                        + " 'unreachable' } }"))
                .endsWith("prod: alarms unknown\n");
    }

    private static String print(String answer) throws TextFormat.ParseException {
        var text = new StringWriter();
        EtcdStatusCommand.print(
                TextFormat.parse(answer, EtcdStatusResponse.class),
                new Output(new PrintWriter(text, true), Output.Format.text));
        return text.toString();
    }
}
