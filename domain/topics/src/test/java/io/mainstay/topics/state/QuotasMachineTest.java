package io.mainstay.topics.state;

import static io.mainstay.topics.api.QuotaEntity.DEFAULT;
import static io.mainstay.topics.api.QuotaKind.FETCHED;
import static io.mainstay.topics.api.QuotaKind.PRODUCED;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaSet.EffectiveQuota;
import io.mainstay.topics.api.QuotaStore.Change;
import io.mainstay.topics.command.QuotaCommand;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class QuotasMachineTest {

    private final QuotasMachine machine = new QuotasMachine();

    private void set(@Nullable String user, @Nullable String client, @Nullable Double value) {
        QuotaCommand command =
                new QuotaCommand(
                        List.of(new Change(new QuotaEntity(user, client), PRODUCED, value)));
        QuotaCommand read = machine.decode(QuotaCommand.LEVEL, QuotaCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        assertThat(machine.apply(0, 0, read).reply()).isEmpty();
        machine.publish(1);
    }

    private @Nullable EffectiveQuota resolve(String user, String client) {
        return machine.view().resolve(PRODUCED, user, client);
    }

    private static EffectiveQuota quota(
            @Nullable String user, @Nullable String client, double rate) {
        return new EffectiveQuota(new QuotaEntity(user, client), rate);
    }

    /// Each step sets a more specific quota than the ones before, in Kafka's documented order of
    /// precedence.
    @Test
    void mostSpecificQuotaApplies() {
        assertThat(resolve("ann", "app")).isNull();
        set(null, DEFAULT, 1.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota(null, "app", 1));
        set(null, "app", 2.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota(null, "app", 2));
        set(DEFAULT, null, 3.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", null, 3));
        set(DEFAULT, DEFAULT, 4.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", "app", 4));
        set(DEFAULT, "app", 5.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", "app", 5));
        set("ann", null, 6.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", null, 6));
        set("ann", DEFAULT, 7.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", "app", 7));
        set("ann", "app", 8.0);
        assertThat(resolve("ann", "app")).isEqualTo(quota("ann", "app", 8));

        assertThat(resolve("ann", "other")).isEqualTo(quota("ann", "other", 7));
        assertThat(resolve("bob", "other")).isEqualTo(quota("bob", "other", 4));
        assertThat(machine.view().resolve(FETCHED, "ann", "app")).isNull();
    }

    @Test
    void snapshotRestoresAllQuotas() {
        set("\u00e4nn", null, 0.25);
        set(null, "old", 1e15);
        set(null, "old", null);

        QuotasMachine copy = new QuotasMachine();
        machine.snapshot(
                bytes -> {
                    ByteBuffer section = ByteBuffer.allocate(bytes.remaining());
                    section.put(bytes.duplicate()).flip();
                    copy.restore(machine.snapshotVersion(), section);
                });
        copy.publish(2);

        QuotaSet back = copy.view();
        assertThat(back.all()).hasSize(1).isEqualTo(machine.view().all());
        assertThat(copy.digest()).isEqualTo(machine.digest());
    }
}
