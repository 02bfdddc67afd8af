package io.mainstay.demo.sale;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Simulates buyers who all order the same product at the same moment. Of every ten who get an
/// order, one never pays, one first tries a declined card, one pays twice concurrently, and one
/// pays too late. One in twenty of those who get nothing retries for a while, because unpaid items
/// return to the stock.
final class BuyerSimulator {

    private static final long POLL_INTERVAL_MS = 1_000;
    private static final int RETRYING_BUYER_EVERY = 20;
    private static final int MAX_POLLS = 60;
    private static final Pattern SUM = Pattern.compile("(\\d) \\+ (\\d)");

    private final SaleHttpClient gateway;
    private final long payWithinMs;
    private final Map<String, AtomicInteger> outcomes = new ConcurrentHashMap<>();
    private final AtomicInteger finished = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();

    BuyerSimulator(SaleHttpClient gateway, long payWithinMs) {
        this.gateway = gateway;
        this.payWithinMs = payWithinMs;
    }

    void start(int count) {
        for (int i = 0; i < count; i++) {
            int number = i;
            threads.add(Thread.ofVirtual().start(() -> buy(number)));
        }
    }

    void awaitFinished() throws InterruptedException {
        for (Thread one : threads) {
            one.join();
        }
    }

    /// Returns the number of buyers that have a final outcome.
    int finishedCount() {
        return finished.get();
    }

    /// Returns the number of buyers per outcome, according to the last response that each received.
    Map<String, Integer> outcomeCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        outcomes.forEach((name, count) -> counts.put(name, count.get()));
        return counts;
    }

    private void buy(int number) {
        String outcome;
        try {
            outcome = runBuyer(number);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            outcome = "interrupted";
        }
        outcomes.computeIfAbsent(outcome, none -> new AtomicInteger()).incrementAndGet();
        finished.incrementAndGet();
    }

    private String runBuyer(int number) throws InterruptedException {
        String buyer = "buyer " + number;
        SaleHttpClient.Response orderPath = new SaleHttpClient.Response(0, "");
        for (int i = 0; orderPath.status() != 200; i++) {
            if (i == 3) {
                return "order path request failed: " + orderPath.status();
            }
            SaleHttpClient.Response captcha = gateway.get("/sale/question", buyer);
            Matcher sum = SUM.matcher(captcha.field("text"));
            int solution =
                    sum.find()
                            ? Integer.parseInt(sum.group(1)) + Integer.parseInt(sum.group(2))
                            : 0;
            orderPath =
                    gateway.get(
                            "/sale/way?ticket=" + captcha.field("ticket") + "&answer=" + solution,
                            buyer);
        }
        int attempts = number % RETRYING_BUYER_EVERY == 0 ? MAX_POLLS / 2 : 1;
        for (int i = 0; i < attempts; i++) {
            SaleHttpClient.Response order = gateway.post("/" + orderPath.field("path"), buyer, "");
            if (order.status() == 202 && isOpen(buyer, order.field("order"))) {
                return payOrder(number / RETRYING_BUYER_EVERY, buyer, order.field("order"));
            }
            if (order.status() != 202 && order.status() != 410) {
                return "order failed: " + order.status();
            }
            if (i < attempts - 1) {
                Thread.sleep(POLL_INTERVAL_MS);
            }
        }
        return "sold out";
    }

    private boolean isOpen(String buyer, String order) throws InterruptedException {
        return !awaitState(buyer, order, "OPEN", MAX_POLLS).isEmpty();
    }

    private String payOrder(int behavior, String buyer, String order) throws InterruptedException {
        switch (behavior % 10) {
            case 0 -> {
                return "never paid: " + awaitState(buyer, order, "GONE", 2 * MAX_POLLS);
            }
            case 1 -> pay(buyer, order, "4001");
            case 2 -> {
                Thread other = Thread.ofVirtual().start(() -> payOnce(buyer, order));
                pay(buyer, order, "4000");
                other.join();
            }
            case 3 -> Thread.sleep(payWithinMs + POLL_INTERVAL_MS);
            default -> {
                // Pays immediately.
            }
        }
        for (int i = 0; i < MAX_POLLS; i++) {
            pay(buyer, order, "4000");
            String state = awaitState(buyer, order, "PAID", 5);
            if (state.equals("PAID")) {
                return "paid";
            }
            if (state.equals("GONE")) {
                return "paid too late";
            }
        }
        return "payment abandoned";
    }

    private void payOnce(String buyer, String order) {
        try {
            pay(buyer, order, "4000");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pay(String buyer, String order, String card) throws InterruptedException {
        gateway.post(
                "/payments", buyer, "{\"order\":\"%s\",\"card\":\"%s\"}".formatted(order, card));
    }

    /// @return the state after at most `polls` polls, which may differ from `expected`; empty if
    ///     the order no longer exists
    private String awaitState(String buyer, String order, String expected, int polls)
            throws InterruptedException {
        String state = "";
        for (int i = 0; i < polls; i++) {
            state = gateway.get("/orders?order=" + order, buyer).field("state");
            if (state.equals(expected) || state.equals("GONE") || state.isEmpty()) {
                return state;
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return state;
    }
}
