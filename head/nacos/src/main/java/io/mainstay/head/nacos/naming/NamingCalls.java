package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.wire.FormDecoder;
import io.mainstay.head.nacos.wire.NacosErrorCode;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;

import java.util.List;
import java.util.function.Consumer;

/// Steps that the gRPC and HTTP handlers share. Continuations run on the call's event loop.
final class NamingCalls {

    private NamingCalls() {}

    /// Returns the call's namespace, if its user may perform the action there.
    static String namespace(NacosCall call, Action action) {
        String namespace =
                call.namespace(
                        call.fields()
                                .string(
                                        call instanceof NacosHttpCall
                                                ? "namespaceId"
                                                : "namespace"));
        call.authorize(action, new Resource(ResourceType.SERVICE, namespace, ""));
        return namespace;
    }

    /// Returns the call's service, if its user may perform the action on it.
    static NacosServiceName service(NacosCall call, Action action) {
        return NacosServiceName.of(
                        namespace(call, action), group(call), call.fields().required("serviceName"))
                .validated();
    }

    /// Returns the namespace id of an HTTP request, for its response.
    static String namespaceId(NacosCall call) {
        return call.fields().string("namespaceId", NacosCall.PUBLIC_NAMESPACE);
    }

    static String group(NacosCall call) {
        return call.fields().string("groupName", NacosServiceName.DEFAULT_GROUP);
    }

    /// Returns a callback that continues with `next`, or fails the call.
    static Consumer<Result<Long>> afterChange(NacosCall call, Runnable next) {
        return outcome ->
                call.execute(
                        () -> {
                            NacosException failure = NamingErrors.of(outcome);
                            if (failure == null) {
                                next.run();
                            } else {
                                call.fail(failure);
                            }
                        });
    }

    /// Returns a callback for a read barrier that continues with `next`, or fails the call.
    static Consumer<Result<Result.Empty>> afterBarrier(NacosCall call, Runnable next) {
        return result ->
                call.execute(
                        () -> {
                            if (result.isApplied()) {
                                next.run();
                            } else {
                                call.fail(
                                        new NacosException(
                                                NacosException.Kind.UNAVAILABLE, result.message()));
                            }
                        });
    }

    static Consumer<Result<Long>> thenOk(NacosHttpCall call) {
        return afterChange(call, () -> ok(call));
    }

    static void ok(NacosHttpCall call) {
        if (call.version() == 1) {
            call.text("ok");
        } else {
            call.result(json -> json.writeString("ok"));
        }
    }

    /// Responds with an object, in the envelope of the call's API version.
    static void respond(NacosHttpCall call, NacosJson.Writer fields) {
        call.value(NacosJson.objectOf(fields));
    }

    /// Returns the page that `pageNo`, from 1, and `pageSize` select.
    static <T> List<T> page(NacosCall call, List<T> all, int defaultSize) {
        long size = Math.max(0, call.fields().integer("pageSize", defaultSize));
        long skipped = (Math.max(1, call.fields().integer("pageNo", 1)) - 1) * size;
        return all.stream().skip(skipped).limit(size).toList();
    }

    static void rejectSelector(NacosCall call) {
        String selector = call.fields().string("selector");
        if (selector.startsWith("%")) {
            selector = FormDecoder.unescape("selector", selector);
        }
        if (!selector.isBlank()
                && !selector.equals("null")
                && !NacosFields.parse(selector).string("type", "none").equalsIgnoreCase("none")) {
            throw NacosException.invalid(
                            "Parameter 'selector' must have the type 'none'; label selectors are not supported.")
                    .withCode(NacosErrorCode.SELECTOR);
        }
    }
}
