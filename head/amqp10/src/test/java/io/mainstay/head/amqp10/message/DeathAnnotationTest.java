package io.mainstay.head.amqp10.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;

import org.apache.qpid.protonj2.types.Symbol;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Objects;

class DeathAnnotationTest {
    @Test
    void repeatedDeathsKeepTheFirstAndTheLastTime() {
        FieldTable headers = FieldTable.EMPTY;
        for (long seconds = 1; seconds <= 3; seconds++) {
            headers =
                    DeathHeaders.withDeath(
                            headers,
                            new DeathHeaders.Death(
                                    "work",
                                    DeadLetterReason.REJECTED,
                                    "",
                                    List.of("work"),
                                    "",
                                    seconds * 1_000));
            Map<?, ?> death =
                    DeathAnnotation.of(
                            (List<?>) Objects.requireNonNull(headers.get(DeathAnnotation.HEADER)))[
                            0];

            assertThat(death.get(Symbol.valueOf("first-time")))
                    .isEqualTo(FieldValues.fromField(new FieldValue.Timestamp(1)));
            assertThat(death.get(Symbol.valueOf("last-time")))
                    .isEqualTo(FieldValues.fromField(new FieldValue.Timestamp(seconds)));
        }
    }
}
