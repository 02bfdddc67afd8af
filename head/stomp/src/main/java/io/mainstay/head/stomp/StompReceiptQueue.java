package io.mainstay.head.stomp;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/// Sends receipts in the order of their frames, so that one also confirms every earlier SEND that is persistent or has a receipt.
final class StompReceiptQueue {
    private static final int MAX_PENDING = 8192;

    private static final class Entry {
        final @Nullable String receipt;
        boolean completed;

        Entry(@Nullable String receipt) {
            this.receipt = receipt;
        }
    }

    private final StompConnection connection;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);

    StompReceiptQueue(StompConnection connection) {
        this.connection = connection;
    }

    /// Reserves the next position, and returns the action that completes it.
    Runnable add(@Nullable String receipt) {
        Entry entry = new Entry(receipt);
        entries.add(entry);
        return () -> complete(entry);
    }

    private void complete(Entry entry) {
        entry.completed = true;
        while (!entries.isEmpty() && entries.getFirst().completed) {
            if (entries.removeFirst().receipt instanceof String id) {
                connection.send(
                        new StompFrameBuilder("RECEIPT", connection.version())
                                .header("receipt-id", id));
            }
        }
    }

    boolean isFull() {
        return entries.size() >= MAX_PENDING;
    }
}
