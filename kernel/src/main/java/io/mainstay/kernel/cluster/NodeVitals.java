package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// The health data that a node reports to the other nodes once a second.
///
/// @param delayMs see [SlowNodeDetector]
public record NodeVitals(boolean diskLow, boolean memoryLow, boolean slow, long delayMs) {

    static final NodeVitals HEALTHY = new NodeVitals(false, false, false, 0);

    Set<Impairment> impairments() {
        Set<Impairment> all = EnumSet.noneOf(Impairment.class);
        if (diskLow) {
            all.add(Impairment.DISK_LOW);
        }
        if (memoryLow) {
            all.add(Impairment.MEMORY_LOW);
        }
        if (slow) {
            all.add(Impairment.SLOW);
        }
        return Collections.unmodifiableSet(all);
    }

    public ByteBuffer encode() {
        return new FieldWriter(16)
                .flag(diskLow)
                .flag(memoryLow)
                .flag(slow)
                .number(delayMs)
                .finish();
    }

    /// Ignores fields that a later release appends.
    public static NodeVitals decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        return new NodeVitals(in.flag(), in.flag(), in.flag(), in.number());
    }
}
