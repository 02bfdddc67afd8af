package io.mainstay.head.dtm;

import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Terms;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// What a client sends about a transaction, in the form of dtm. Times are in seconds there.
///
/// @param waits whether the client wants to be answered at the end
record TransJson(Draft draft, SubmitOptions options, boolean waits) {

    private static final long LONGEST_SECONDS = 365L * 86_400;
    private static final int MAX_RETRY_LIMIT = 1_000_000;

    /// RFC 9110, 5.6.2.
    private static final Predicate<String> HEADER_NAME =
            Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+").asMatchPredicate();

    private static final Predicate<String> HEADER_VALUE =
            Pattern.compile("[\\x20-\\x7E\\t]*").asMatchPredicate();

    /// @param usual what a transaction has that says nothing else
    /// @param spoken how branches are called where nothing else is said
    static TransJson read(JsonFields fields, Terms usual, String user, Protocol spoken)
            throws BadTransException {
        String type = fields.text("trans_type");
        Mode mode = DtmNames.mode(type);
        if (mode == null) {
            throw new BadTransException(
                    "trans_type is '%s', allowed: saga, tcc, xa, msg, workflow".formatted(type));
        }
        Protocol protocol = Protocol.of(fields.text("protocol"), spoken);
        JsonFields custom =
                mode == Mode.SAGA || mode == Mode.MESSAGE
                        ? JsonFields.parse("custom_data", fields.text("custom_data"))
                        : JsonFields.parse("custom_data", "");
        Draft draft =
                new Draft(
                        fields.text("gid"),
                        mode,
                        terms(fields, custom, mode, usual),
                        protocol.address(fields.text("query_prepared")),
                        fields.text("custom_data"),
                        user,
                        mode.isRegistered() ? List.of() : branches(fields, custom, mode, protocol));
        SubmitOptions options =
                new SubmitOptions(
                        ms(fields, "request_timeout", 0) > 0, ms(fields, "retry_interval", 0) > 0);
        return new TransJson(draft, options, fields.flag("wait_result"));
    }

    private static Terms terms(JsonFields fields, JsonFields custom, Mode mode, Terms usual)
            throws BadTransException {
        Terms base = mode == Mode.SAGA ? usual.withoutTimeout() : usual;
        long retryMs = ms(fields, "retry_interval", base.retryMs());
        // The program of a workflow is called as soon as a branch is called again.
        long timeoutMs = mode == Mode.WORKFLOW ? retryMs : base.timeoutMs();
        return new Terms(
                ms(fields, "timeout_to_fail", timeoutMs),
                ms(fields, "request_timeout", base.requestMs()),
                retryMs,
                Math.max(retryMs, base.longestRetryMs()),
                base.giveUpMs(),
                retryLimit(fields),
                ms(custom, "delay", 0),
                headers(fields));
    }

    /// `retry_count` is the number of retries that count as used already.
    private static int retryLimit(JsonFields fields) throws BadTransException {
        long limit = fields.number("retry_limit", MAX_RETRY_LIMIT);
        long used = fields.number("retry_count", MAX_RETRY_LIMIT);
        if (limit > 0 && used >= limit) {
            throw new BadTransException(
                    "retry_count is %d; it must be below retry_limit (%d)".formatted(used, limit));
        }
        return (int) Math.max(0, limit - used);
    }

    private static SortedMap<String, String> headers(JsonFields fields) throws BadTransException {
        SortedMap<String, String> headers = fields.pairs("branch_headers");
        for (var header : headers.entrySet()) {
            if (!HEADER_NAME.test(header.getKey()) || !HEADER_VALUE.test(header.getValue())) {
                throw new BadTransException(
                        "branch_headers has '%s', which cannot be sent as a header"
                                .formatted(header.getKey()));
            }
        }
        return headers;
    }

    private static long ms(JsonFields fields, String name, long absentMs) throws BadTransException {
        long seconds = fields.number(name, LONGEST_SECONDS);
        return seconds == 0 ? absentMs : seconds * 1_000;
    }

    private static List<Branch> branches(
            JsonFields fields, JsonFields custom, Mode mode, Protocol protocol)
            throws BadTransException {
        List<JsonFields> steps = fields.objects("steps");
        List<byte[]> payloads = payloads(fields);
        SortedMap<Integer, List<Integer>> orders = custom.orders("orders", steps.size());
        boolean concurrent = custom.flag("concurrent") || fields.flag("concurrent");
        List<Branch> branches = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            JsonFields step = steps.get(i);
            String action = protocol.address(step.text("action"));
            byte[] payload =
                    i < payloads.size()
                            ? payloads.get(i)
                            : step.text("data").getBytes(StandardCharsets.UTF_8);
            List<Integer> after = new ArrayList<>(orders.getOrDefault(i, List.of()));
            if (!concurrent && i > 0 && !after.contains(i - 1)) {
                after.add(i - 1);
            }
            branches.add(
                    new Branch(
                            "%02d".formatted(i + 1),
                            Protocol.payload(action, payload),
                            after,
                            Leg.to(action),
                            Leg.to(
                                    mode == Mode.SAGA
                                            ? protocol.address(step.text("compensate"))
                                            : "")));
        }
        return branches;
    }

    /// Texts, or bytes in base64 as gRPC's clients have them.
    private static List<byte[]> payloads(JsonFields fields) throws BadTransException {
        List<byte[]> payloads = new ArrayList<>();
        for (String text : fields.texts("payloads")) {
            payloads.add(text.getBytes(StandardCharsets.UTF_8));
        }
        for (String bytes : fields.texts("bin_payloads")) {
            payloads.add(JsonFields.bytes("bin_payloads", bytes));
        }
        return payloads;
    }

    /// A branch that registers itself: a flat map of texts.
    static Branch branch(JsonFields fields, Mode mode, Protocol protocol) throws BadTransException {
        String forward = protocol.address(fields.text(mode == Mode.XA ? "url" : "confirm"));
        byte[] payload =
                fields.has("bin_data")
                        ? JsonFields.bytes("bin_data", fields.text("bin_data"))
                        : fields.text("data").getBytes(StandardCharsets.UTF_8);
        return new Branch(
                fields.text("branch_id"),
                Protocol.payload(forward, payload),
                List.of(),
                Leg.to(forward),
                Leg.to(protocol.address(fields.text(mode == Mode.XA ? "url" : "cancel"))));
    }
}
