package io.mainstay.server.config;

import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.server.house.ServerModules;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;

/// Everything that a node is made from, checked. See [SettingsCatalog] for units and ranges; what
/// belongs to one domain or head is in `values` only.
///
/// @param values of all keys
/// @param dataDir of this node alone
/// @param bind address that all heads listen on
/// @param tls null: plain HTTP
/// @param dataGroups number of data groups beside `meta`
/// @param memoryWatermarkPercent above it publishers are blocked
/// @param traces null: the node makes none
public record NodeConfig(
        ResolvedConfig values,
        Path dataDir,
        String nodeId,
        String bind,
        @Nullable TlsKeyFiles tls,
        int dataGroups,
        Journal journal,
        int memoryWatermarkPercent,
        @Nullable Traces traces,
        Log log) {

    public record Journal(int segmentBytes, long watermarkBytes) {}

    /// @param endpoint URL of the collector
    /// @param ratio share of what has no `traceparent` that is traced, 0 to 1
    /// @param maxSpans that are open or wait for the collector
    public record Traces(String endpoint, double ratio, int maxSpans) {}

    /// @param format `auto`, `text` or `json`
    /// @param level a level of SLF4J in lower case
    public record Log(String format, String level) {

        /// @param terminal whether the log goes to a terminal
        public boolean isJson(boolean terminal) {
            return format.equals("json") || (format.equals("auto") && !terminal);
        }
    }

    /// What the node is made of.
    public ServerModules modules() {
        return values.settings().modules();
    }

    /// Whether other machines can reach the heads.
    public boolean isExposed() {
        try {
            return !InetAddress.getByName(bind).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            // Binding will fail with its own sentence; until then the safe answer.
            return true;
        }
    }

    private static @Nullable Traces traces(ResolvedConfig values) {
        String endpoint = values.text("traces.otlp-endpoint");
        return endpoint.isEmpty()
                ? null
                : new Traces(
                        endpoint,
                        values.ratio("traces.sample-ratio"),
                        values.intValue("traces.max-spans"));
    }

    static NodeConfig of(ResolvedConfig values) {
        Path certificate = values.path("tls.certificate").orElse(null);
        Path key = values.path("tls.key").orElse(null);
        return new NodeConfig(
                values,
                Path.of(values.text("data.dir")),
                values.text("node.id"),
                values.text("bind"),
                certificate == null || key == null ? null : new TlsKeyFiles(certificate, key),
                values.intValue("groups.data"),
                new Journal(
                        values.intValue("journal.segment-bytes"),
                        values.number("disk.watermark-bytes")),
                values.intValue("amqp.memory-watermark-percent"),
                traces(values),
                new Log(values.text("log.format"), values.text("log.level")));
    }
}
