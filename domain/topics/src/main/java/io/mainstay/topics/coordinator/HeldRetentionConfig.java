package io.mainstay.topics.coordinator;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

import java.util.Map;

/// Lengthens the retention of committed offsets by a gap in time that is not confirmed yet; see
/// [Clock#retentionMs].
final class HeldRetentionConfig extends GroupCoordinatorConfig {
    private final Clock clock;

    HeldRetentionConfig(Clock clock, Map<String, ?> properties) {
        super(new AbstractConfig(CONFIG_DEF, properties, false));
        this.clock = clock;
    }

    @Override
    public long offsetsRetentionMs() {
        long gapMs = Math.max(0, clock.wallMs() - clock.retentionMs());
        return super.offsetsRetentionMs() + gapMs;
    }
}
