package io.mainstay.it.jms.suite;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// Runs those of ActiveMQ's unit tests that use a broker through its client. The others configure,
/// restart or inspect the broker.
@LongTest
@Timeout(3_600)
class ActiveMqSuiteTest {

    private static final String CLASSES =
            """
            ConnectionCleanupTest ConnectionCloseMultipleTimesConcurrentTest
            ConnectionCloseMultipleTimesTest ConsumerReceiveWithTimeoutTest
            CreateConsumerButDontStartConnectionWarningTest ExclusiveConsumerTest JMSConsumerTest
            JMSDurableTopicRedeliverTest JMSExclusiveConsumerTest JMSIndividualAckTest
            JMSMessageTest JMSQueueRedeliverTest JMSUsecaseTest JmsAutoAckListenerTest
            JmsAutoAckTest JmsClientAckListenerTest JmsClientAckTest JmsConnectionStartStopTest
            JmsConsumerResetActiveListenerTest JmsCreateConsumerInOnMessageTest
            JmsDurableQueueWildcardSendReceiveTest JmsDurableTopicSelectorTest
            JmsDurableTopicSendReceiveTest JmsDurableTopicTransactionTest
            JmsDurableTopicWildcardSendReceiveTest JmsMessageConsumerTest JmsQueueBrowserTest
            JmsQueueRequestReplyTest JmsQueueSelectorTest JmsQueueSendReceiveTest
            JmsQueueSendReceiveTwoConnectionsTest JmsQueueSendReceiveUsingTwoSessionsTest
            JmsQueueTransactionTest JmsQueueWildcardSendReceiveTest JmsRedeliveredTest
            JmsRollbackRedeliveryTest JmsSendReceiveWithMessageExpirationTest JmsSessionRecoverTest
            JmsTempDestinationTest JmsTopicCompositeSendReceiveTest JmsTopicRedeliverTest
            JmsTopicRequestReplyTest JmsTopicSelectorTest JmsTopicSendReceiveSubscriberTest
            JmsTopicSendReceiveTest JmsTopicSendReceiveWithTwoConnectionsTest
            JmsTopicSendSameMessageTest JmsTopicTransactionTest JmsTopicWildcardSendReceiveTest
            MessageListenerRedeliveryTest RedeliveryPolicyTest ZeroPrefetchConsumerTest
            test.message.NestedMapAndListPropertyTest test.message.NestedMapMessageTest
            test.rollback.CloseRollbackRedeliveryQueueTest usecases.ChangeSentMessageTest
            usecases.ChangeSessionDeliveryModeTest usecases.PublishOnDurableTopicConsumedMessageTest
            usecases.PublishOnQueueConsumedMessageTest
            usecases.PublishOnTemporaryQueueConsumedMessageTest
            usecases.PublishOnTopicConsumedMessageTest usecases.QueueRedeliverTest
            usecases.SubscribeClosePublishThenConsumeTest usecases.TopicRedeliverTest
            usecases.TransientQueueRedeliverTest
            """;

    @Test
    void onlyTheListedCasesFail(@TempDir Path home) throws IOException {
        String classpath = JavaProcess.classpathOf(ExamplePaths.jmsSuites());
        new JmsSuite("activemq", "openwire", classpath, "org.apache.activemq.")
                .verify(home, CLASSES, 405);
    }
}
