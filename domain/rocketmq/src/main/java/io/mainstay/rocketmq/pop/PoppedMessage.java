package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.api.StoredMessage;

/// A message that is now invisible to its group.
public record PoppedMessage(StoredMessage stored, ReceiptHandle handle) {}
