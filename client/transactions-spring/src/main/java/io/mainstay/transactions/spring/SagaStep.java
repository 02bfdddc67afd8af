package io.mainstay.transactions.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;

/// A saga step: an action method and its compensation method.
///
/// @param name the name by which the node requests the compensation
record SagaStep(String name, String bean, Method action, Method compensation) {

    /// @throws IllegalStateException if the compensation method does not exist
    static SagaStep of(String bean, Class<?> type, Method action, Compensate annotation) {
        Method compensation =
                Arrays.stream(type.getMethods())
                        .filter(method -> method.getName().equals(annotation.value()))
                        .filter(
                                method ->
                                        method.getParameterCount() == 0
                                                || Arrays.equals(
                                                        method.getParameterTypes(),
                                                        action.getParameterTypes()))
                        .max((one, other) -> one.getParameterCount() - other.getParameterCount())
                        .orElseThrow(
                                () ->
                                        new IllegalStateException(
                                                "%s requires a public compensation method '%s' with the same parameters or none, but %s has no such method"
                                                        .formatted(
                                                                action,
                                                                annotation.value(),
                                                                type.getName())));
        return new SagaStep(bean + "." + action.getName(), bean, action, compensation);
    }

    String payload(@Nullable Object[] arguments, SpringJsonCodec json) {
        Type[] types = action.getGenericParameterTypes();
        String[] encoded = new String[types.length];
        for (int i = 0; i < types.length; i++) {
            Object argument = arguments[i];
            encoded[i] = argument == null ? "null" : json.write(argument, types[i]);
        }
        return json.write(encoded, String[].class);
    }

    /// @throws IOException if the payload was not created by [#payload] for a method with these
    ///     parameters
    void compensate(BeanFactory beans, String payload, SpringJsonCodec json) throws Throwable {
        Type[] types = compensation.getGenericParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        String[] encoded = (String[]) json.read(payload, String[].class);
        if (encoded == null || encoded.length < types.length) {
            throw new IOException(
                    name
                            + " cannot be compensated: the payload has fewer arguments than the method has parameters");
        }
        for (int i = 0; i < types.length; i++) {
            arguments[i] = encoded[i].equals("null") ? null : json.read(encoded[i], types[i]);
        }
        Object target = beans.getBean(bean);
        try {
            AopUtils.selectInvocableMethod(compensation, target.getClass())
                    .invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
