package io.mainstay.sale;

import java.util.concurrent.ThreadLocalRandom;

/// A captcha that poses an addition. Stateless: the ticket contains the time and an HMAC of the
/// correct result.
final class Sums implements Captcha {

    private static final int HIGHEST = 9;
    private static final long LASTS_MS = 120_000;

    private final String secret;

    Sums(String secret) {
        this.secret = secret;
    }

    @Override
    public Question ask() {
        int one = ThreadLocalRandom.current().nextInt(1, HIGHEST + 1);
        int other = ThreadLocalRandom.current().nextInt(1, HIGHEST + 1);
        long now = System.currentTimeMillis();
        return new Question(
                "%d + %d = ?".formatted(one, other), now + "-" + seal(now, "" + (one + other)));
    }

    private String seal(long atMs, String answer) {
        return Seal.of(secret, "sum at " + atMs + " is " + answer);
    }

    @Override
    public boolean isRight(String ticket, String answer) {
        if (!ticket.matches("\\d{1,15}-[0-9a-f]+")) {
            return false;
        }
        int dash = ticket.indexOf('-');
        long atMs = Long.parseLong(ticket.substring(0, dash));
        return System.currentTimeMillis() - atMs < LASTS_MS
                && seal(atMs, answer.strip()).equals(ticket.substring(dash + 1));
    }
}
