package io.mainstay.it.jms.suite;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/// Runs JORAM's JMS 1.1 conformance suite with ActiveMQ's client and with Qpid JMS.
@LongTest
@Timeout(1_800)
class JoramSuiteTest {

    private static final String CLASSES =
            """
            connection.ConnectionTest connection.TopicConnectionTest
            message.headers.MessageHeaderTest message.MessageBodyTest message.MessageDefaultTest
            message.MessageTypeTest message.properties.JMSXPropertyTest
            message.properties.MessagePropertyConversionTest message.properties.MessagePropertyTest
            queue.QueueBrowserTest queue.TemporaryQueueTest selector.SelectorSyntaxTest
            selector.SelectorTest session.QueueSessionTest session.SessionTest
            session.TopicSessionTest session.UnifiedSessionTest topic.TemporaryTopicTest
            """;

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp"})
    void onlyTheListedCasesFail(String protocol, @TempDir Path home) throws IOException {
        Path target = ExamplePaths.jmsSuites();
        String classpath =
                target + "/javax/*" + File.pathSeparator + JavaProcess.classpathOf(target);
        new JmsSuite("joram-" + protocol, protocol, classpath, "org.objectweb.jtests.jms.conform.")
                .verify(home, CLASSES, 196);
    }
}
