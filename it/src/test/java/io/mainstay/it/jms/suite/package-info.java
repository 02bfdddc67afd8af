/// Runs the unmodified JMS test suites of JORAM and ActiveMQ against a node. Start at [JmsSuite].
package io.mainstay.it.jms.suite;
