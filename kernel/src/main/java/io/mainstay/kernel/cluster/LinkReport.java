package io.mainstay.kernel.cluster;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;

/// The links of one node, as it reports them to the [OutageDetector] of the others.
///
/// @param reachable the nodes to which it has opened a connection
/// @param links the number of nodes with a majority to which it is linked, itself included; 0 if it
///     has no majority
/// @param hasLocalFault whether it is too slow, or cannot keep its replicas current
@Encoded
@Since(FormatLevel.V0_5)
public record LinkReport(
        List<Integer> reachable, int links, boolean hasLocalFault, NodeOutage outage) {

    public static final FieldCodec<LinkReport> CODEC = FieldCodec.of(LinkReport.class);

    boolean isServing() {
        return links > 0 && !hasLocalFault && outage == NodeOutage.NONE;
    }
}
