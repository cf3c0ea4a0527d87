package io.davit.agent.step.kube;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import io.davit.agent.step.engine.EngineHarness;
import io.davit.agent.system.FakeKubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RunAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Job of a check, by what the API answers. */
class CheckJobTest {

    private static final String BATCH = "/apis/batch/v1/namespaces/shop/";
    private static final String DELETE =
            "DELETE " + BATCH + "jobs/smoke-davit-x?propagationPolicy=Background";

    @TempDir Path directory;
    private EngineHarness harness;
    private FakeKubeApi api;

    @BeforeEach
    void open() throws Exception {
        harness = new EngineHarness(directory);
        harness.one(prepare("control-plane"));
        api = harness.host.kubeApi();
        api.answer(
                "GET " + BATCH + "cronjobs/smoke",
                200,
                """
                {"spec":{"jobTemplate":{"metadata":{"labels":{"a":"b"}},"spec":{"backoffLimit":2,"ttlSecondsAfterFinished":0}}}}
                """);
        api.answer("POST " + BATCH + "jobs", 201, "{\"metadata\":{\"name\":\"smoke-davit-x\"}}");
        api.answer(DELETE, 200, "{}");
    }

    @AfterEach
    void close() throws IOException {
        harness.close();
    }

    private Outcome runTo(String condition, String status) throws Exception {
        api.answer(
                "GET " + BATCH + "jobs/smoke-davit-x",
                200,
                """
                {"status":{"conditions":[{"type":"%s","status":"%s","message":"backoff limit"}]}}
                """
                        .formatted(condition, status));
        return run();
    }

    private Outcome run() throws Exception {
        var action =
                RunAction.newBuilder()
                        .setAction("run-job")
                        .putArgs("namespace", "shop")
                        .putArgs("name", "smoke");
        return harness.one(
                step("control-plane", "check")
                        .setDeadline(Duration.newBuilder().setSeconds(60))
                        .setRunAction(action)
                        .build());
    }

    private List<String> sent() {
        return api.sent().stream().map(it -> it.method() + " " + it.path()).toList();
    }

    @Test
    void itIsMadeOfTheTemplateAndGoesWhenItHasSucceeded() throws Exception {
        assertThat(runTo("Complete", "True").hasChanged()).isTrue();

        assertThat(api.sent().get(1).body())
                .contains(
                        "\"a\":\"b\"",
                        "\"backoffLimit\":2",
                        "\"activeDeadlineSeconds\":60",
                        "\"ttlSecondsAfterFinished\":86400");
        assertThat(sent()).endsWith(DELETE);
    }

    @Test
    void oneThatFailsStaysForItsLog() throws Exception {
        var blocked = runTo("Failed", "True").getBlocked();

        assertThat(blocked.getWhy()).contains("shop/smoke has failed: backoff limit");
        assertThat(blocked.getRemedy()).contains("job/smoke-davit-x");
        assertThat(sent()).doesNotContain(DELETE);
    }

    @Test
    void oneThatDoesNotEndHasFailed() throws Exception {
        assertThat(runTo("Complete", "False").getBlocked().getWhy()).contains("within 60 s");
    }

    @Test
    void itEndsWithItsOperation() throws Exception {
        api.answerBy(_ -> {
            harness.engine().cancel(harness.operation());
            return new Answer(200, "{}");
        });

        assertThat(run().getRetry().getWhy()).startsWith("cancelled");
        assertThat(sent()).endsWith(DELETE);
    }

    @Test
    void aCronJobThatIsNotThereIsNamed() throws Exception {
        api.answer("GET " + BATCH + "cronjobs/smoke", 404, "{}");

        assertThat(run().getBlocked().getWhy()).contains("CronJob shop/smoke does not exist");
    }
}
