package io.mainstay.example.dtm;

import pub.dtm.client.DtmClient;
import pub.dtm.client.exception.FailureException;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Transfers money between the accounts of a bank with dtm's own Java client, alternating between
/// saga and TCC. Only the server address is specific to Mainstay.
///
/// ```
/// Transfers <host:port of dtm's API> <address of the bank> <transfers> <threads>
/// ```
/// Prints one line per transfer: its gid and the outcome that the client saw.
public final class Transfers {

    private static final int ACCOUNTS = 10;
    private static final int PATIENCE = 200;

    private final DtmClient client;
    private final String bank;
    private final AtomicInteger next = new AtomicInteger();

    private Transfers(DtmClient client, String bank) {
        this.client = client;
        this.bank = bank;
    }

    public static void main(String[] args) throws InterruptedException {
        Transfers transfers = new Transfers(new DtmClient(args[0]), args[1]);
        int count = Integer.parseInt(args[2]);
        int threads = Integer.parseInt(args[3]);
        ExecutorService clerks = Executors.newFixedThreadPool(threads);
        for (int i = 0; i < threads; i++) {
            clerks.execute(() -> transfers.work(count));
        }
        clerks.shutdown();
        clerks.awaitTermination(1, TimeUnit.HOURS);
        System.out.println("done");
    }

    private void work(int count) {
        for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
            String gid = "transfer-" + number;
            System.out.println(
                    gid + " " + (number % 2 == 0 ? saga(gid, number) : tcc(gid, number)));
        }
    }

    private static Map<String, Object> order(int number, int account, int amount) {
        // One transfer in ten goes to a closed account.
        boolean closed = amount > 0 && number % 10 < 2;
        return Map.of("account", closed ? -1 : account % ACCOUNTS, "amount", amount);
    }

    /// The client chooses the saga's gid, so it can safely resubmit until a server accepts it.
    private String saga(String gid, int number) {
        int amount = 1 + number % 7;
        for (int i = 0; i < PATIENCE; i++) {
            try {
                client.newSaga(gid)
                        .add(bank + "/move", bank + "/move-back", order(number, number, -amount))
                        .add(bank + "/move", bank + "/move-back", order(number, number + 3, amount))
                        .submit();
                return "taken";
            } catch (Exception unavailable) {
                pause();
            }
        }
        return "given up";
    }

    /// A failed TCC transaction is not retried; its reservations are cancelled.
    private String tcc(String gid, int number) {
        int amount = 1 + number % 7;
        try {
            client.tccGlobalTransaction(
                    gid,
                    tcc -> {
                        for (Map<String, Object> order :
                                List.of(
                                        order(number, number, -amount),
                                        order(number, number + 3, amount))) {
                            tcc.callBranch(
                                    order, bank + "/reserve", bank + "/confirm", bank + "/cancel");
                        }
                    });
            return "confirmed";
        } catch (FailureException refused) {
            return "cancelled";
        } catch (Exception unavailable) {
            pause();
            return "unknown";
        }
    }

    private static void pause() {
        try {
            Thread.sleep(50);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
