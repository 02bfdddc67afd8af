package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.GET;

import io.mainstay.head.dtm.DtmRoute.Need;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Transactions;
import io.mainstay.transactions.api.Transactions.Operation;
import io.mainstay.transactions.api.Transactions.Position;
import io.mainstay.transactions.api.Transactions.What;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The calls by which people and dtm's own page look at transactions.
final class DtmQueries {

    private static final int MOST = 1_000;

    private final Transactions transactions;
    private final Clock clock;

    DtmQueries(Transactions transactions, Clock clock) {
        this.clock = clock;
        this.transactions = transactions;
    }

    List<DtmRoute> routes() {
        return List.of(
                new DtmRoute(GET, "/api/dtmsvr/query", Need.READ, this::query),
                new DtmRoute(GET, "/api/dtmsvr/all", Need.READ, this::all),
                new DtmRoute(GET, "/api/dtmsvr/resetCronTime", Need.OPERATE, this::retryAll));
    }

    private void query(DtmRequest request) throws BadTransException {
        String gid = request.query("gid");
        if (gid.isEmpty()) {
            throw new BadTransException("no gid specified");
        }
        Optional<GlobalTransaction> found = transactions.find(gid);
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("transaction", found.map(TransAnswers::transaction).orElse(null));
        answer.put("branches", found.map(TransAnswers::branches).orElse(List.of()));
        request.answer(answer);
    }

    private void all(DtmRequest request) throws BadTransException {
        String gid = request.query("gid");
        int limit = (int) request.number("limit", 100, MOST);
        String status = request.query("status");
        String type = request.query("transType");
        long from = request.number("createTimeStart", 0, Long.MAX_VALUE);
        long to = request.number("createTimeEnd", Long.MAX_VALUE, Long.MAX_VALUE);
        List<GlobalTransaction> found =
                gid.isEmpty()
                        ? transactions.list(
                                each ->
                                        DtmNames.fits(each, status, type)
                                                && each.createdMs() >= from
                                                && each.createdMs() <= to,
                                position(request.query("position")),
                                limit)
                        : transactions.find(gid).stream().toList();
        boolean more = gid.isEmpty() && !found.isEmpty() && found.size() == limit;
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("transactions", found.stream().map(TransAnswers::transaction).toList());
        answer.put(
                "next_position",
                more ? found.getLast().createdMs() + "-" + found.getLast().gid() : "");
        request.answer(answer);
    }

    private static Position position(String text) throws BadTransException {
        if (text.isEmpty()) {
            return Position.START;
        }
        int dash = text.indexOf('-');
        try {
            return new Position(
                    Long.parseLong(text.substring(0, Math.max(0, dash))), text.substring(dash + 1));
        } catch (NumberFormatException notOurs) {
            throw new BadTransException("position is none of an earlier answer");
        }
    }

    /// Retries stalled calls at once, after an outage of services. With `timeout`, only the
    /// transactions whose next retry is more than that many seconds away.
    private void retryAll(DtmRequest request) throws BadTransException {
        int limit = (int) request.number("limit", 100, MOST);
        long timeoutSeconds = request.number("timeout", -1, Integer.MAX_VALUE);
        long afterMs =
                timeoutSeconds < 0 ? Long.MIN_VALUE : clock.wallMs() + timeoutSeconds * 1_000;
        List<GlobalTransaction> waiting =
                transactions.list(
                        each -> each.isHeldUp() && each.dueMs() > afterMs,
                        Position.START,
                        limit + 1);
        Operation retry = new Operation(What.RETRY, "", request.principal().shown(), "");
        int count = Math.min(limit, waiting.size());
        for (GlobalTransaction each : waiting.subList(0, count)) {
            transactions.operate(each.gid(), retry, _ -> {});
        }
        request.answer(Map.of("succeed_count", count, "has_remaining", waiting.size() > limit));
    }
}
