package io.mainstay.transactions.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;

/// Indexes all [Compensate] methods at startup, so that any instance of the application can
/// compensate any step.
final class SagaStepRegistry implements SmartInitializingSingleton {

    private final ConfigurableListableBeanFactory beans;
    private final Map<String, SagaStep> byName = new HashMap<>();
    private final Map<Method, SagaStep> byAction = new HashMap<>();

    SagaStepRegistry(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String bean : beans.getBeanNamesForType(Object.class, false, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
            if (type != null && AnnotationUtils.isCandidateClass(type, Compensate.class)) {
                scanBean(bean, type);
            }
        }
    }

    private void scanBean(String bean, Class<?> type) {
        MethodIntrospector.MetadataLookup<Compensate> annotation =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, Compensate.class);
        MethodIntrospector.selectMethods(type, annotation)
                .forEach(
                        (method, compensate) -> {
                            SagaStep step = SagaStep.of(bean, type, method, compensate);
                            SagaStep other = byName.putIfAbsent(step.name(), step);
                            if (other != null) {
                                throw new IllegalStateException(
                                        "Two @Compensate methods have the same step name: %s and %s"
                                                .formatted(other.action(), method));
                            }
                            byAction.put(method, step);
                        });
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    @Nullable SagaStep findByName(String name) {
        return byName.get(name);
    }

    @Nullable SagaStep findByAction(Method action) {
        return byAction.get(action);
    }
}
