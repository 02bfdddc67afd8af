package io.mainstay.server.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures logging: text lines on a terminal, and one JSON object per line otherwise. Logs
/// always go to standard error, because standard output is reserved for the command's output.
public final class LoggingSetup {

    /// Replaces control characters, so that a message is one line and cannot send escape sequences
    /// to the terminal. Names in it may come from untrusted clients.
    private static final String PATTERN =
            "%d{HH:mm:ss.SSS} %-5level %-18.18logger{0} %replace(%msg){'[\\x00-\\x08\\x0a-\\x1f\\x7f-\\x9f]', '?'}%n";

    private LoggingSetup() {}

    /// @param json whether to write one JSON object per line
    /// @param level the SLF4J level of Mainstay's own loggers; libraries log `WARN` and above
    public static void configure(boolean json, String level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName("stderr");
        console.setTarget("System.err");
        console.setEncoder(encoder(context, json));
        console.start();
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(console);
        root.setLevel(Level.WARN);
        Level ownLevel = Level.toLevel(level, Level.INFO);
        context.getLogger("io.mainstay").setLevel(ownLevel);
        context.getLogger("audit").setLevel(Level.INFO);
        // Kafka warns about routine elections and fetches. The raft group package logs the relevant
        // events.
        context.getLogger("org.apache.kafka").setLevel(Level.ERROR);
        console.addFilter(new VoterUpdateRetryFilter());
        console.addFilter(new InterruptedLoadFilter());
        // Netty warns on machines that have only a loopback interface.
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    }

    static Encoder<ILoggingEvent> encoder(LoggerContext context, boolean json) {
        if (json) {
            JsonEncoder encoder = new JsonEncoder();
            encoder.setContext(context);
            encoder.setWithFormattedMessage(true);
            encoder.setWithMessage(false);
            encoder.setWithArguments(false);
            encoder.setWithSequenceNumber(false);
            encoder.setWithNanoseconds(false);
            encoder.setWithContext(false);
            encoder.start();
            return encoder;
        }
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        return encoder;
    }

    /// Drops the raft engine's error about a voter update that its leader has put off, as it does
    /// during every change of the voters. The follower retries by itself.
    static final class VoterUpdateRetryFilter extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return event.getLoggerName().startsWith("org.apache.kafka.raft")
                            && event.getFormattedMessage()
                                    .contains("REQUEST_TIMED_OUT in UPDATE_RAFT_VOTER")
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    /// Drops the group coordinator's errors about the loads that a stop of the node interrupts.
    static final class InterruptedLoadFilter extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return event.getLoggerName().startsWith("org.apache.kafka.coordinator")
                            && event.getFormattedMessage().contains("due to The node is stopping")
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }
}
