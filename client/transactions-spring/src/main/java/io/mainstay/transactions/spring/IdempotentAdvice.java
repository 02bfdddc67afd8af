package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.DigestUtils;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Intercepts methods annotated with [Idempotent].
final class IdempotentAdvice {

    /// The width of the barrier table's columns.
    private static final int MAX_CHARACTERS = 128;

    private final Supplier<TransactionalBarrierRunner> barrierRunner;
    private final SpelExpressionParser parser = new SpelExpressionParser();
    private final ParameterNameDiscoverer parameterNames = new DefaultParameterNameDiscoverer();
    private final Map<Method, Rule> rules = new ConcurrentHashMap<>();

    private record Rule(String group, Expression key) {}

    IdempotentAdvice(Supplier<TransactionalBarrierRunner> barrierRunner) {
        this.barrierRunner = barrierRunner;
    }

    private Rule rule(Method method) {
        Idempotent annotation =
                AnnotatedElementUtils.findMergedAnnotation(method, Idempotent.class);
        if (annotation == null) {
            throw new IllegalStateException(method + " is not annotated with @Idempotent");
        }
        Class<?> result = method.getReturnType();
        if (result.isPrimitive() && result != void.class) {
            throw new IllegalStateException(
                    "%s must not return a primitive type, because @Idempotent returns null for a duplicate call"
                            .formatted(method));
        }
        String group =
                annotation.group().isEmpty()
                        ? method.getDeclaringClass().getName() + "." + method.getName()
                        : annotation.group();
        return new Rule(group, parser.parseExpression(annotation.value()));
    }

    @Nullable Object call(MethodInvocation call) throws Throwable {
        Object target = call.getThis();
        Method method =
                target == null
                        ? call.getMethod()
                        : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass());
        Rule rule = rules.computeIfAbsent(method, this::rule);
        Object key =
                rule.key.getValue(
                        new MethodBasedEvaluationContext(
                                target == null ? method : target,
                                method,
                                call.getArguments(),
                                parameterNames));
        if (key == null || key.toString().isEmpty()) {
            throw new IllegalArgumentException(
                    "%s has no idempotency key: expression '%s' is null or empty"
                            .formatted(method, rule.key.getExpressionString()));
        }
        Barrier barrier =
                Barrier.of(
                        new Barrier.Call(
                                "once",
                                fitToColumn(rule.group),
                                fitToColumn(key.toString()),
                                "do"));
        return barrierRunner.get().run(barrier, call::proceed).value();
    }

    private static String fitToColumn(String text) {
        return text.length() <= MAX_CHARACTERS
                ? text
                : text.substring(0, MAX_CHARACTERS - 32)
                        + DigestUtils.md5DigestAsHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
