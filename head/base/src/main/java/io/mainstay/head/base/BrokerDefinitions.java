package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Exports and imports users and topology as a RabbitMQ definitions file. Implemented by the head
/// that knows this format.
public interface BrokerDefinitions {

    /// Returns the definitions as maps, lists, strings, numbers and booleans.
    Map<String, @Nullable Object> export();

    /// @param user the acting user, for the audit log
    /// @param loop runs the later steps of the import
    CompletableFuture<ImportResult> load(byte[] json, String user, Executor loop);

    /// @param items the number of items in the file
    /// @param skipped messages about items that have no equivalent here
    /// @param rejected messages about rejected items; the other items were imported
    /// @param parseError empty if the file is valid; otherwise the error, and nothing was changed
    record ImportResult(
            int items, List<String> skipped, List<String> rejected, String parseError) {}
}
