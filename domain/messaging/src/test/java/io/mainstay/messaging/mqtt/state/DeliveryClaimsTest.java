package io.mainstay.messaging.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.mqtt.command.SessionChange;

import org.junit.jupiter.api.Test;

class DeliveryClaimsTest {
    private static final long SHARE = 7;

    /// More than a million messages, of which every 64th is claimed.
    private static final int WORDS = 20_000;

    private final DeliveryClaims claims = new DeliveryClaims();

    private static SessionChange.FromQueue message(long sequence) {
        return new SessionChange.FromQueue(SHARE, 1, sequence);
    }

    private static void advance(DeliveryClaims claims, int node, int firstWord, int words) {
        for (long word = firstWord; word < firstWord + words; word++) {
            assertThat(claims.claimAt(node, message(word * Long.SIZE))).isTrue();
        }
    }

    @Test
    void claimsOfAFailedNodeOutlastAnyProgressOfTheOthers() {
        advance(claims, 1, 0, WORDS);
        long fullBytes = claims.bytes();
        advance(claims, 2, WORDS, WORDS);
        advance(claims, 3, 2 * WORDS, WORDS);

        assertThat(claims.bytes()).isEqualTo(fullBytes);
        long last = (WORDS - 1L) * Long.SIZE;
        assertThat(claims.claimAt(2, message(last))).isFalse();
        assertThat(claims.claimAt(2, message(last + 1))).isTrue();
        claims.remove(SHARE);
        assertThat(claims.bytes()).isZero();
    }

    @Test
    void lateClaimOfAnOldMessageStaysAlsoAfterARestore() {
        advance(claims, 1, 1, WORDS);
        assertThat(claims.claimAt(1, message(0))).isTrue();
        FieldWriter snapshot = new FieldWriter(1024);
        claims.write(snapshot, () -> {});
        DeliveryClaims restored = new DeliveryClaims();
        restored.read(new FieldReader(snapshot.finish()));

        assertThat(restored.bytes()).isEqualTo(claims.bytes());
        advance(restored, 1, WORDS + 1, 100);
        assertThat(restored.claimAt(2, message(0))).isFalse();
    }

    @Test
    void claimsHoldAcrossTheChangeOfTheFormatLevel() {
        assertThat(claims.claim(message(1), true)).isTrue();
        assertThat(claims.claimAt(1, message(1))).isFalse();
        assertThat(claims.claimAt(1, message(2))).isTrue();
        assertThat(claims.claim(message(2), true)).isFalse();
    }
}
