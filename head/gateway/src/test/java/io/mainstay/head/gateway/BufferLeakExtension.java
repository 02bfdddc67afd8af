package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails any test class in this module that leaks a buffer. JUnit discovers this extension
/// automatically.
public final class BufferLeakExtension implements BeforeAllCallback, AfterAllCallback {

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(BufferLeakExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        context.getStore(NAMESPACE).put(context.getUniqueId(), new BufferLeakDetector());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        BufferLeakDetector leaks =
                context.getStore(NAMESPACE).remove(context.getUniqueId(), BufferLeakDetector.class);
        if (leaks != null) {
            try (leaks) {
                assertThat(leaks.findLeaks()).as("buffers that were lost").isEmpty();
            }
        }
    }
}
