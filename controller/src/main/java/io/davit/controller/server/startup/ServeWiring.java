package io.davit.controller.server.startup;

import io.davit.controller.fleet.session.SessionTiming;
import io.davit.controller.security.pki.ControllerCertificate;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the controller's parts in order, and stops them in reverse order. The listeners start
 * last, so that no client reaches a controller that is only partly started.
 */
public final class ServeWiring implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ServeWiring.class);

    private final RunningParts parts = new RunningParts();
    private int agentsPort;
    private int enrolmentPort;
    private int operatorsPort;
    private int monitoringPort;

    private ServeWiring() {}

    /**
     * Starts a controller.
     *
     * @param engine builds the engine after the state is open
     * @throws IOException if the state cannot be opened or a listener cannot bind its address
     */
    public static ServeWiring start(ControllerConfig config, Function<Foundation, Engine> engine)
            throws IOException {
        return start(config, engine, SessionTiming.usual(), Clock.systemUTC(), new SecureRandom());
    }

    /** Starts a controller with other session timing and another clock, for tests. */
    static ServeWiring start(
            ControllerConfig config,
            Function<Foundation, Engine> engine,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        var wiring = new ServeWiring();
        try {
            wiring.build(config, engine, timing, clock, random);
            return wiring;
        } catch (IOException | RuntimeException failure) {
            wiring.close();
            throw failure;
        }
    }

    private void build(
            ControllerConfig config,
            Function<Foundation, Engine> makeEngine,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        Foundation foundation = parts.add("state", Foundation.open(config, timing, clock, random));
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("timer").daemon().factory());
        parts.add("timer", timer::shutdownNow);

        var certificate =
                new ControllerCertificate(foundation.pki(), config.names(), clock, random);
        timer.scheduleWithFixedDelay(
                () -> quietly("renew the certificate", certificate::renewIfDue),
                1,
                1,
                TimeUnit.MINUTES);

        timer.scheduleWithFixedDelay(
                () -> quietly("maintain the audit log", foundation.audit()::look),
                1,
                5,
                TimeUnit.MINUTES);

        Engine engine = makeEngine.apply(foundation);
        parts.add("engine", engine.stop()::run);
        timer.scheduleWithFixedDelay(
                () -> quietly("close unresponsive agent sessions", foundation.agents()::endSilent),
                1,
                1,
                TimeUnit.SECONDS);

        var listeners = new ListenerWiring(foundation, engine, certificate, timer, parts);
        operatorsPort = listeners.listenToOperators();
        listeners.listenOnSocket(operatorsPort);
        enrolmentPort = listeners.listenForEnrollment();
        monitoringPort = listeners.listenToPrometheus();
        agentsPort = listeners.listenToAgents();
        LOG.info(
                "serving agents on {}, enrollment on {}, the davit command on {}, monitoring on {};"
                        + " epoch {}",
                agentsPort,
                enrolmentPort,
                operatorsPort,
                monitoringPort,
                foundation.epoch().number());
        foundation.restored().ifPresent(mark -> LOG.warn("adopt mode: {}", mark.why()));
    }

    private static void quietly(String what, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("cannot {}", what, e);
        }
    }

    /** Returns the port for agents. */
    public int agentsPort() {
        return agentsPort;
    }

    /** Returns the port for enrollment. */
    public int enrolmentPort() {
        return enrolmentPort;
    }

    /** Returns the port for Prometheus. */
    public int monitoringPort() {
        return monitoringPort;
    }

    /** Returns the port for operators. */
    public int operatorsPort() {
        return operatorsPort;
    }

    @Override
    public void close() {
        parts.close();
    }
}
