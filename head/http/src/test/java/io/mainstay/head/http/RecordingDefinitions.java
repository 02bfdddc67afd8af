package io.mainstay.head.http;

import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.BrokerDefinitions.ImportResult;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// A fake that records the imported file and the importing user.
public final class RecordingDefinitions implements BrokerDefinitions {

    public @Nullable String loaded;
    public @Nullable String user;

    /// Simulates the effects of the imported file.
    public Supplier<CompletableFuture<?>> onLoad = () -> CompletableFuture.completedFuture(null);

    @Override
    public Map<String, @Nullable Object> export() {
        return Map.of("users", List.of());
    }

    @Override
    public CompletableFuture<ImportResult> load(byte[] json, String importer, Executor loop) {
        loaded = new String(json, StandardCharsets.UTF_8);
        user = importer;
        return onLoad.get()
                .thenApplyAsync(
                        ignored ->
                                json.length == 0
                                        ? new ImportResult(0, List.of(), List.of(), "it is empty")
                                        : new ImportResult(3, List.of("a limit"), List.of(), ""),
                        loop);
    }
}
