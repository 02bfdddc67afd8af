package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegistryView.Kind;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Assembles encoded instances into the documents that clients fetch.
final class EurekaDocumentWriter {

    /// @param encoded the result of [EurekaFormat#encode]
    record EncodedInstance(byte[] encoded, Kind kind) {}

    record EncodedApp(String name, List<EncodedInstance> instances) {}

    private final EurekaFormat format;
    private final ByteArrayOutputStream out;

    private EurekaDocumentWriter(EurekaFormat format, int expectedBytes) {
        this.format = format;
        this.out = new ByteArrayOutputStream(expectedBytes);
    }

    /// `{"instance":…}`
    static byte[] instance(EurekaFormat format, EncodedInstance instance) {
        EurekaDocumentWriter writer =
                new EurekaDocumentWriter(format, instance.encoded().length + 64);
        if (format.isJson()) {
            writer.put("{\"instance\":");
            writer.put(instance);
            writer.put("}");
        } else {
            writer.put(instance);
        }
        return writer.out.toByteArray();
    }

    /// `{"application":…}`
    static byte[] application(EurekaFormat format, EncodedApp app) {
        EurekaDocumentWriter writer = new EurekaDocumentWriter(format, estimateBytes(List.of(app)));
        if (format.isJson()) {
            writer.put("{\"application\":");
            writer.put(app);
            writer.put("}");
        } else {
            writer.put(app);
        }
        return writer.out.toByteArray();
    }

    /// `{"applications":…}`. Decoders expect the version and hash before the list, except in the
    /// compact format, where Netflix's server writes them last.
    static byte[] applications(
            EurekaFormat format, long version, String hash, List<EncodedApp> apps) {
        EurekaDocumentWriter writer = new EurekaDocumentWriter(format, estimateBytes(apps));
        if (!format.isJson()) {
            writer.put("<applications>\n  <versions__delta>" + version + "</versions__delta>\n");
            writer.put("  <apps__hashcode>" + hash + "</apps__hashcode>\n");
            apps.forEach(writer::put);
            writer.put("</applications>\n");
            return writer.out.toByteArray();
        }
        String header =
                "\"versions__delta\":\"%d\",\"apps__hashcode\":\"%s\"".formatted(version, hash);
        writer.put("{\"applications\":{");
        if (!format.isCompact()) {
            writer.put(header + ",");
        }
        writer.put("\"application\":[");
        for (int i = 0; i < apps.size(); i++) {
            if (i > 0) {
                writer.put(",");
            }
            writer.put(apps.get(i));
        }
        writer.put(format.isCompact() ? "]," + header + "}}" : "]}}");
        return writer.out.toByteArray();
    }

    private static int estimateBytes(List<EncodedApp> apps) {
        long bytes = 256;
        for (EncodedApp app : apps) {
            bytes += 64;
            for (EncodedInstance instance : app.instances()) {
                bytes += instance.encoded().length + 72;
            }
        }
        return (int) Math.min(bytes, 1 << 30);
    }

    private void put(EncodedApp app) {
        if (format.isJson()) {
            put("{\"name\":");
            out.writeBytes(format.encodeString(app.name()));
            put(",\"instance\":[");
            for (int i = 0; i < app.instances().size(); i++) {
                if (i > 0) {
                    put(",");
                }
                put(app.instances().get(i));
            }
            put("]}");
        } else {
            put("  <application>\n    <name>");
            out.writeBytes(format.encodeString(app.name()));
            put("</name>\n");
            app.instances().forEach(this::put);
            put("  </application>\n");
        }
    }

    private void put(EncodedInstance instance) {
        out.writeBytes(instance.encoded());
        out.writeBytes(format.tail(instance.kind()));
    }

    private void put(String ascii) {
        out.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
    }
}
