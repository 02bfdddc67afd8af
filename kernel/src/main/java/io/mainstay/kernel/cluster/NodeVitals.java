package io.mainstay.kernel.cluster;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// The health data that a node reports to the other nodes once a second.
///
/// @param delayMs see [SlowNodeDetector]
@Encoded
public record NodeVitals(boolean diskLow, boolean memoryLow, boolean slow, long delayMs) {

    public static final FieldCodec<NodeVitals> CODEC = FieldCodec.of(NodeVitals.class);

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
}
