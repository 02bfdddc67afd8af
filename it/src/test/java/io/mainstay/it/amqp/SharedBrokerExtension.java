package io.mainstay.it.amqp;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.io.UncheckedIOException;

/// Provides one broker for all test classes in this JVM. The first class starts it. It stops with
/// the JVM, because the test runner may run each class separately.
final class SharedBrokerExtension implements ExecutionCondition, ParameterResolver {

    private static final Namespace NAMESPACE = Namespace.create(SharedBrokerExtension.class);

    /// Starts the broker lazily.
    private static final class Holder {
        static final BrokerFixture BROKER = started();
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return Holder.BROKER.isListening()
                ? ConditionEvaluationResult.enabled("a broker listens")
                : ConditionEvaluationResult.disabled("the node has no head for AMQP");
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == AmqpTestContext.class || type == BrokerFixture.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        BrokerFixture broker = Holder.BROKER;
        if (parameter.getParameter().getType() == BrokerFixture.class) {
            return broker;
        }
        return context.getStore(NAMESPACE)
                .computeIfAbsent(
                        "amqp " + context.getUniqueId(),
                        key -> new AmqpTestContext(broker),
                        AmqpTestContext.class);
    }

    private static BrokerFixture started() {
        try {
            BrokerFixture broker = BrokerFixture.start();
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(broker::close, "end of the shared broker"));
            return broker;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (Exception e) {
            throw new IllegalStateException("no broker", e);
        }
    }
}
