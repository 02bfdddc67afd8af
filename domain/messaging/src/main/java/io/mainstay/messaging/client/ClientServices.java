package io.mainstay.messaging.client;

import io.mainstay.common.FencingTokenValidator;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;

/// The services and limits that the connections of all messaging protocols on a node share.
///
/// @param messageMaxBytes the maximum size of a message body
/// @param transactionMaxBytes the maximum size of the messages that are buffered until a commit
public record ClientServices(
        Messaging messaging,
        ClientQuotas quotas,
        PublishAlarm alarm,
        DirectReplyRouter replies,
        FencingTokenValidator fences,
        HalfMessageStore heldMessages,
        CommitGate commits,
        int messageMaxBytes,
        long transactionMaxBytes) {

    /// Returns services without the rest of a node: no alarms, locks or half messages.
    public static ClientServices standalone(
            Messaging messaging,
            int maxConnections,
            int messageMaxBytes,
            long transactionMaxBytes) {
        return new ClientServices(
                messaging,
                new ClientQuotas(maxConnections, MemoryTree.ofJvm(0)),
                PublishAlarm.never(),
                DirectReplyRouter.start(messaging.replyForwarder()),
                FencingTokenValidator.NONE,
                HalfMessageStore.NONE,
                new CommitGate(),
                messageMaxBytes,
                transactionMaxBytes);
    }
}
