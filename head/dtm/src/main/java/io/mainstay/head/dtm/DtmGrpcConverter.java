package io.mainstay.head.dtm;

import io.mainstay.head.web.JsonResponses;
import io.vertx.core.buffer.Buffer;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts between the messages of dtm's gRPC service and the JSON of its HTTP API.
final class DtmGrpcConverter {

    private DtmGrpcConverter() {}

    /// Converts dtm's DtmRequest protobuf message to JSON:
    ///
    /// ```
    /// 1 gid | 2 type | 3 options | 4 custom data | 5 payloads | 6 check address | 7 steps (JSON)
    /// 8 extra | 9 reason
    /// options: 1 wait | 2 timeout | 3 retry interval | 5 headers | 6 request timeout | 7 retry limit
    /// ```
    static byte[] transaction(ProtobufMessage message) throws InvalidDtmRequestException {
        ProtobufMessage options = message.message(3);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("gid", message.string(1));
        json.put("trans_type", message.string(2));
        json.put("custom_data", message.string(4));
        json.put(
                "bin_payloads",
                message.repeatedBytes(5).stream().map(DtmGrpcConverter::base64).toList());
        json.put("query_prepared", message.string(6));
        if (!message.string(7).isEmpty()) {
            json.put(
                    "steps",
                    DtmJsonObject.parse("steps", "{\"steps\":" + message.string(7) + "}")
                            .object()
                            .get("steps"));
        }
        json.put("req_extra", message.stringMap(8));
        json.put("rollback_reason", message.string(9));
        json.put("wait_result", options.number(1) != 0);
        json.put("timeout_to_fail", options.number(2));
        json.put("retry_interval", options.number(3));
        json.put("branch_headers", options.stringMap(5));
        json.put("request_timeout", options.number(6));
        json.put("retry_limit", options.number(7));
        return bytes(json);
    }

    /// Converts a `DtmBranchRequest` to JSON:
    ///
    /// ```
    /// 1 gid | 2 type | 3 branch | 4 operation | 5 data | 6 payload
    /// data: the addresses, or the status and operation of a workflow step
    /// ```
    static byte[] branch(ProtobufMessage message) throws InvalidDtmRequestException {
        Map<String, Object> json = new LinkedHashMap<>(message.stringMap(5));
        json.put("gid", message.string(1));
        json.put("trans_type", message.string(2));
        json.put("branch_id", message.string(3));
        List<byte[]> payload = message.repeatedBytes(6);
        json.put("bin_data", payload.isEmpty() ? "" : base64(payload.getLast()));
        return bytes(json);
    }

    /// Converts a `DtmTopicRequest` to JSON: 1 topic | 2 address | 3 remark.
    static byte[] topic(ProtobufMessage message) throws InvalidDtmRequestException {
        return bytes(
                Map.of(
                        "topic",
                        message.string(1),
                        "url",
                        message.string(2),
                        "remark",
                        message.string(3)));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] bytes(Map<String, Object> json) {
        return JsonResponses.toJson(json).getBytes(StandardCharsets.UTF_8);
    }

    /// Encodes a `DtmGidReply`.
    static Buffer gid(Map<String, Object> response) {
        return ProtobufMessage.Writer.message().string(1, text(response, "gid")).buffer();
    }

    /// Encodes a `DtmProgressesReply`: 1 transaction (1 gid, 2 status, 3 reason, 4 result), 2 steps
    /// (1 status, 2 result, 3 branch, 4 operation).
    static Buffer progress(Map<String, Object> response) {
        Map<?, ?> transaction = (Map<?, ?>) response.getOrDefault("transaction", Map.of());
        ProtobufMessage.Writer reply =
                ProtobufMessage.Writer.message()
                        .bytes(
                                1,
                                ProtobufMessage.Writer.message()
                                        .string(1, text(transaction, "gid"))
                                        .string(2, text(transaction, "status"))
                                        .string(3, text(transaction, "rollback_reason"))
                                        .string(4, text(transaction, "result"))
                                        .buffer()
                                        .getBytes());
        for (Object each : (List<?>) response.getOrDefault("progresses", List.of())) {
            Map<?, ?> step = (Map<?, ?>) each;
            reply.bytes(
                    2,
                    ProtobufMessage.Writer.message()
                            .string(1, text(step, "status"))
                            .bytes(2, Base64.getDecoder().decode(text(step, "bin_data")))
                            .string(3, text(step, "branch_id"))
                            .string(4, text(step, "op"))
                            .buffer()
                            .getBytes());
        }
        return reply.buffer();
    }

    private static String text(Map<?, ?> fields, String name) {
        Object value = fields.get(name);
        return value == null ? "" : value.toString();
    }
}
