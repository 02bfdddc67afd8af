package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.List;

class LoggingSetupTest {

    private static String logged(boolean json, String name) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        LoggingEvent event =
                new LoggingEvent(
                        "",
                        context.getLogger("head.Amqp"),
                        Level.INFO,
                        "no exchange '{}'",
                        null,
                        new Object[] {name});
        return new String(
                LoggingSetup.encoder(context, json).encode(event), StandardCharsets.UTF_8);
    }

    @Test
    void untrustedNameCannotInjectALogLine() {
        String name = "x\r\n12:00:00.000 ERROR Node all is lost\u001b[2J\u009b2J\tö";
        assertThat(logged(false, name))
                .endsWith(
                        "INFO  Amqp               no exchange 'x??12:00:00.000 ERROR Node all is lost?[2J?2J\tö'\n");
        assertThat(logged(true, name).strip()).doesNotContain("\n", "\u001b");
    }

    @Test
    void onlyRetriedVoterUpdatesAreDropped() {
        assertThat(List.of("REQUEST_TIMED_OUT", "VOTER_NOT_FOUND"))
                .map(
                        error -> {
                            LoggingEvent event = new LoggingEvent();
                            event.setLoggerName("org.apache.kafka.raft.KafkaRaftClient");
                            event.setMessage("Unexpected error {} in {} response");
                            event.setArgumentArray(new Object[] {error, "UPDATE_RAFT_VOTER"});
                            return new LoggingSetup.VoterUpdateRetryFilter().decide(event);
                        })
                .containsExactly(FilterReply.DENY, FilterReply.NEUTRAL);
    }

    @Test
    void onlyLoadsThatAStopInterruptsAreDropped() {
        assertThat(List.of("The node is stopping", "a corrupt record"))
                .map(
                        cause -> {
                            LoggingEvent event = new LoggingEvent();
                            event.setLoggerName(
                                    "org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime");
                            event.setMessage("Execution of CompleteLoad failed due to {}.");
                            event.setArgumentArray(new Object[] {cause});
                            return new LoggingSetup.InterruptedLoadFilter().decide(event);
                        })
                .containsExactly(FilterReply.DENY, FilterReply.NEUTRAL);
    }
}
