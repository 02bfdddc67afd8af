package io.mainstay.head.dtm;

import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionBranch;

/// Counts a client's transaction branches for the service map.
final class BranchFlowRecorder {

    private BranchFlowRecorder() {}

    static void record(DtmExchange exchange, TransactionBranch branch) {
        String target = branch.forward().target();
        if (target.contains("://")) {
            exchange.traffic()
                    .flow(
                            FlowKind.BRANCH,
                            exchange.principal(),
                            destination(target, exchange.namespace()))
                    .add(1);
        }
    }

    /// Removes the parts of an address that are secret or differ between calls: credentials, path, query and routing key.
    static String destination(String target, String namespace) {
        if (QueueAddress.isQueueAddress(target)) {
            QueueAddress address = QueueAddress.parse(target, namespace);
            String queue = address.exchange().isEmpty() ? address.routingKey() : "";
            return new QueueAddress(address.vhost(), address.exchange(), queue)
                    .format(QueueAddress.SCHEME);
        }
        int start = target.indexOf("://") + "://".length();
        int end = start;
        while (end < target.length() && "/?#".indexOf(target.charAt(end)) < 0) {
            end++;
        }
        int host = Math.max(start, target.lastIndexOf('@', end - 1) + 1);
        return target.substring(0, start) + target.substring(host, end);
    }
}
