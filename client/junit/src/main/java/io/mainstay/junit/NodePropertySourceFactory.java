package io.mainstay.junit;

import org.jspecify.annotations.Nullable;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.support.EncodedResource;
import org.springframework.core.io.support.PropertySourceFactory;

import java.util.Map;

/// Gives a Spring test the shared node's properties. Spring Boot adds them before it processes
/// `spring.config.import`, unlike dynamic properties.
final class NodePropertySourceFactory implements PropertySourceFactory {

    @Override
    public PropertySource<?> createPropertySource(@Nullable String name, EncodedResource unused) {
        return new MapPropertySource(
                "mainstay-test-node", Map.copyOf(MainstayNode.shared().properties()));
    }
}
