package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Users and topology as one file of RabbitMQ's form. Offered by the head that knows that form.
public interface BrokerDefinitions {

    /// As maps, lists, texts, numbers and booleans.
    Map<String, @Nullable Object> export();

    /// @param user who does it, for the audit log
    /// @param loop goes on with the work
    CompletableFuture<ImportResult> load(byte[] json, String user, Executor loop);

    /// @param items how many there were
    /// @param skipped sentences on what has no counterpart here
    /// @param rejected sentences on what was refused; the others are in
    /// @param parseError what is wrong with the file, empty: nothing; nothing was changed otherwise
    record ImportResult(int items, List<String> skipped, List<String> rejected, String parseError) {}
}
