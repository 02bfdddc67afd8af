package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// A transaction request, parsed from dtm's JSON format. dtm gives times in seconds.
///
/// @param waitsForResult whether the client wants the response only after the transaction has ended
record DtmTransactionRequest(
        TransactionDraft draft, SubmitOptions options, boolean waitsForResult) {

    private static final long MAX_SECONDS = 365L * 86_400;
    private static final int MAX_RETRY_LIMIT = 1_000_000;

    /// RFC 9110, 5.6.2.
    private static final Predicate<String> HEADER_NAME =
            Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+").asMatchPredicate();

    private static final Predicate<String> HEADER_VALUE =
            Pattern.compile("[\\x20-\\x7E\\t]*").asMatchPredicate();

    /// @param defaults the policy for fields that the request omits
    /// @param defaultProtocol used for branches if the request specifies no protocol
    static DtmTransactionRequest read(
            DtmJsonObject fields,
            TransactionPolicy defaults,
            String user,
            BranchProtocol defaultProtocol)
            throws InvalidDtmRequestException {
        String type = fields.string("trans_type");
        TransactionMode mode = DtmNames.mode(type);
        if (mode == null) {
            throw new InvalidDtmRequestException(
                    "trans_type is '%s', allowed: saga, tcc, xa, msg, workflow".formatted(type));
        }
        BranchProtocol protocol = BranchProtocol.of(fields.string("protocol"), defaultProtocol);
        DtmJsonObject custom =
                mode == TransactionMode.SAGA || mode == TransactionMode.MESSAGE
                        ? DtmJsonObject.parse("custom_data", fields.string("custom_data"))
                        : DtmJsonObject.parse("custom_data", "");
        TransactionDraft draft =
                new TransactionDraft(
                        fields.string("gid"),
                        mode,
                        policy(fields, custom, mode, defaults),
                        protocol.toStoredAddress(fields.string("query_prepared")),
                        fields.string("custom_data"),
                        user,
                        mode.hasRegisteredBranches()
                                ? List.of()
                                : branches(fields, custom, mode, protocol));
        SubmitOptions options =
                new SubmitOptions(
                        secondsAsMs(fields, "request_timeout", 0) > 0,
                        secondsAsMs(fields, "retry_interval", 0) > 0);
        return new DtmTransactionRequest(draft, options, fields.flag("wait_result"));
    }

    private static TransactionPolicy policy(
            DtmJsonObject fields,
            DtmJsonObject custom,
            TransactionMode mode,
            TransactionPolicy defaults)
            throws InvalidDtmRequestException {
        TransactionPolicy base =
                mode == TransactionMode.SAGA ? defaults.withoutTimeout() : defaults;
        long retryMs = secondsAsMs(fields, "retry_interval", base.retryMs());
        // By default a workflow is resumed after one retry interval.
        long timeoutMs = mode == TransactionMode.WORKFLOW ? retryMs : base.timeoutMs();
        return new TransactionPolicy(
                secondsAsMs(fields, "timeout_to_fail", timeoutMs),
                secondsAsMs(fields, "request_timeout", base.requestMs()),
                retryMs,
                Math.max(retryMs, base.maxRetryMs()),
                base.parkAfterMs(),
                retryLimit(fields),
                secondsAsMs(custom, "delay", 0),
                headers(fields));
    }

    /// `retry_count` is the number of retries that count as used already.
    private static int retryLimit(DtmJsonObject fields) throws InvalidDtmRequestException {
        long limit = fields.number("retry_limit", MAX_RETRY_LIMIT);
        long used = fields.number("retry_count", MAX_RETRY_LIMIT);
        if (limit > 0 && used >= limit) {
            throw new InvalidDtmRequestException(
                    "retry_count is %d; it must be below retry_limit (%d)".formatted(used, limit));
        }
        return (int) Math.max(0, limit - used);
    }

    private static SortedMap<String, String> headers(DtmJsonObject fields)
            throws InvalidDtmRequestException {
        SortedMap<String, String> headers = fields.stringMap("branch_headers");
        for (var header : headers.entrySet()) {
            if (!HEADER_NAME.test(header.getKey()) || !HEADER_VALUE.test(header.getValue())) {
                throw new InvalidDtmRequestException(
                        "branch_headers contains '%s', which cannot be sent as a header"
                                .formatted(header.getKey()));
            }
        }
        return headers;
    }

    private static long secondsAsMs(DtmJsonObject fields, String name, long defaultMs)
            throws InvalidDtmRequestException {
        long seconds = fields.number(name, MAX_SECONDS);
        return seconds == 0 ? defaultMs : seconds * 1_000;
    }

    private static List<TransactionBranch> branches(
            DtmJsonObject fields,
            DtmJsonObject custom,
            TransactionMode mode,
            BranchProtocol protocol)
            throws InvalidDtmRequestException {
        List<DtmJsonObject> steps = fields.objects("steps");
        List<byte[]> payloads = payloads(fields);
        SortedMap<Integer, List<Integer>> orders = custom.orders("orders", steps.size());
        boolean concurrent = custom.flag("concurrent") || fields.flag("concurrent");
        List<TransactionBranch> branches = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            DtmJsonObject step = steps.get(i);
            String action = protocol.toStoredAddress(step.string("action"));
            byte[] payload =
                    i < payloads.size()
                            ? payloads.get(i)
                            : step.string("data").getBytes(StandardCharsets.UTF_8);
            List<Integer> predecessors = new ArrayList<>(orders.getOrDefault(i, List.of()));
            if (!concurrent && i > 0 && !predecessors.contains(i - 1)) {
                predecessors.add(i - 1);
            }
            branches.add(
                    new TransactionBranch(
                            "%02d".formatted(i + 1),
                            BranchProtocol.toStoredPayload(action, payload),
                            predecessors,
                            BranchLeg.to(action),
                            BranchLeg.to(
                                    mode == TransactionMode.SAGA
                                            ? protocol.toStoredAddress(step.string("compensate"))
                                            : "")));
        }
        return branches;
    }

    /// Reads the payloads: strings, or base64 bytes from gRPC clients.
    private static List<byte[]> payloads(DtmJsonObject fields) throws InvalidDtmRequestException {
        List<byte[]> payloads = new ArrayList<>();
        for (String text : fields.strings("payloads")) {
            payloads.add(text.getBytes(StandardCharsets.UTF_8));
        }
        for (String bytes : fields.strings("bin_payloads")) {
            payloads.add(DtmJsonObject.bytes("bin_payloads", bytes));
        }
        return payloads;
    }

    /// Parses a branch registration, which is a flat map of strings.
    static TransactionBranch branch(
            DtmJsonObject fields, TransactionMode mode, BranchProtocol protocol)
            throws InvalidDtmRequestException {
        String forward =
                protocol.toStoredAddress(
                        fields.string(mode == TransactionMode.XA ? "url" : "confirm"));
        byte[] payload =
                fields.has("bin_data")
                        ? DtmJsonObject.bytes("bin_data", fields.string("bin_data"))
                        : fields.string("data").getBytes(StandardCharsets.UTF_8);
        return new TransactionBranch(
                fields.string("branch_id"),
                BranchProtocol.toStoredPayload(forward, payload),
                List.of(),
                BranchLeg.to(forward),
                BranchLeg.to(
                        protocol.toStoredAddress(
                                fields.string(mode == TransactionMode.XA ? "url" : "cancel"))));
    }
}
