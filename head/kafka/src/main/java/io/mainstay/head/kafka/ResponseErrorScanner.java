package io.mainstay.head.kafka;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Finds error codes in responses, for the error rate.
///
/// Kafka's generated messages have no common accessor, so all but Produce and Fetch are read by
/// reflection: `errorCode`, and that of every message in a list.
final class ResponseErrorScanner {

    private static final ClassValue<List<Method>> ACCESSORS =
            new ClassValue<>() {
                @Override
                protected List<Method> computeValue(Class<?> type) {
                    return Arrays.stream(type.getMethods())
                            .filter(ResponseErrorScanner::isAccessor)
                            .toList();
                }
            };

    private ResponseErrorScanner() {}

    private static boolean isAccessor(Method method) {
        return method.getParameterCount() == 0
                && !method.getName().equals("unknownTaggedFields")
                && (method.getName().equals("errorCode")
                        || method.getName().endsWith("ErrorCode")
                        || Collection.class.isAssignableFrom(method.getReturnType()));
    }

    /// @param response `null` for a rejected request that has no response
    static boolean hasError(@Nullable ApiMessage response) {
        return switch (response) {
            case null -> true;
            case ProduceResponseData produce -> ProduceCall.firstError(produce) != null;
            case FetchResponseData fetch -> hasFetchError(fetch);
            default -> scan(response);
        };
    }

    private static boolean hasFetchError(FetchResponseData fetch) {
        for (var topic : fetch.responses()) {
            for (var partition : topic.partitions()) {
                if (isError(partition.errorCode())) {
                    return true;
                }
            }
        }
        return isError(fetch.errorCode());
    }

    private static boolean scan(Message message) {
        for (Method accessor : ACCESSORS.get(message.getClass())) {
            Object value = read(accessor, message);
            if (value instanceof Short code && isError(code)) {
                return true;
            }
            if (value instanceof Collection<?> items) {
                for (Object item : items) {
                    if (item instanceof Message nested && scan(nested)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static @Nullable Object read(Method accessor, Message message) {
        try {
            return accessor.invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot call " + accessor, e);
        }
    }

    /// Two codes are normal steps of joining a consumer group.
    private static boolean isError(short code) {
        return code != Errors.NONE.code()
                && code != Errors.MEMBER_ID_REQUIRED.code()
                && code != Errors.REBALANCE_IN_PROGRESS.code();
    }
}
