package io.mainstay.server.health;

import io.mainstay.kernel.cluster.LinkReport;
import io.mainstay.kernel.cluster.NodeVitals;
import io.mainstay.server.golden.GoldenFormat;

import java.util.List;

/// The status that nodes report to each other, for the golden-byte tests.
public final class NodeFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "peer/node-report",
                            NodeReport.class,
                            NodeReport::write,
                            NodeReport::read),
                    GoldenFormat.of(
                            "peer/node-vitals",
                            NodeVitals.class,
                            NodeVitals.CODEC::encode,
                            NodeVitals.CODEC::decode),
                    GoldenFormat.of(
                            "peer/link-report",
                            LinkReport.class,
                            LinkReport.CODEC::encode,
                            LinkReport.CODEC::decode));

    private NodeFormats() {}
}
