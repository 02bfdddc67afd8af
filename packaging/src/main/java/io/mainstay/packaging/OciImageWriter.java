package io.mainstay.packaging;

import io.mainstay.cli.CliJson;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes a container image as a directory in the OCI image layout, without a container engine.
///
/// Source: OCI image specification 1.0, "Image Layout", "Image Manifest", "Image Configuration".
final class OciImageWriter {

    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    private static final String CONFIG = "application/vnd.oci.image.config.v1+json";
    private static final String LAYER = "application/vnd.oci.image.layer.v1.tar+gzip";

    private final Path blobs;
    private final Path directory;
    private final List<Map<String, Object>> layers = new ArrayList<>();
    private final List<String> diffIds = new ArrayList<>();

    /// @param directory the output directory, created if missing
    OciImageWriter(Path directory) throws IOException {
        this.directory = directory;
        this.blobs = Files.createDirectories(directory.resolve("blobs/sha256"));
    }

    /// Adds `files` as a new top layer.
    void addLayer(PackageFileTree files) throws IOException {
        Path tempFile = blobs.resolve("layer");
        MessageDigest compressedDigest = PackageChecksums.newDigest("SHA-256");
        MessageDigest uncompressedDigest = PackageChecksums.newDigest("SHA-256");
        try (OutputStream gzip =
                        TarWriter.gzip(
                                new DigestOutputStream(
                                        Files.newOutputStream(tempFile), compressedDigest));
                OutputStream tar =
                        new DigestOutputStream(
                                new NonClosingOutputStream(gzip), uncompressedDigest)) {
            TarWriter.write(files, "", tar);
        }
        diffIds.add("sha256:" + PackageChecksums.hex(uncompressedDigest));
        String name = PackageChecksums.hex(compressedDigest);
        layers.add(descriptor(LAYER, name, Files.size(tempFile)));
        Files.move(tempFile, blobs.resolve(name));
    }

    /// Writes the image configuration, the manifest and the index.
    ///
    /// @param name the reference name by which tools find the image in the directory
    /// @param runtimeConfig the execution parameters, keyed as in the specification: `User`, `Cmd`,
    ///     …
    void finish(String name, String architecture, Map<String, Object> runtimeConfig)
            throws IOException {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("created", TarWriter.MODIFIED_TIME.toString());
        config.put("architecture", architecture);
        config.put("os", "linux");
        config.put("config", runtimeConfig);
        config.put("rootfs", Map.of("type", "layers", "diff_ids", diffIds));
        Map<String, Object> manifest = new LinkedHashMap<>();
        manifest.put("schemaVersion", 2);
        manifest.put("mediaType", MANIFEST);
        manifest.put("config", writeJsonBlob(CONFIG, config));
        manifest.put("layers", layers);
        Map<String, Object> entry = new LinkedHashMap<>(writeJsonBlob(MANIFEST, manifest));
        // Docker and containerd take the image name from the second annotation.
        entry.put(
                "annotations",
                Map.of(
                        "org.opencontainers.image.ref.name",
                        name,
                        "io.containerd.image.name",
                        "docker.io/library/mainstay:" + name));
        Files.writeString(
                directory.resolve("index.json"),
                CliJson.write(Map.of("schemaVersion", 2, "manifests", List.of(entry))));
        Files.writeString(
                directory.resolve("oci-layout"),
                CliJson.write(Map.of("imageLayoutVersion", "1.0.0")));
    }

    private Map<String, Object> writeJsonBlob(String type, Object value) throws IOException {
        byte[] text = CliJson.write(value).getBytes(StandardCharsets.UTF_8);
        MessageDigest digest = PackageChecksums.newDigest("SHA-256");
        digest.update(text);
        String name = PackageChecksums.hex(digest);
        Files.write(blobs.resolve(name), text);
        return descriptor(type, name, text.length);
    }

    private static Map<String, Object> descriptor(String type, String digest, long bytes) {
        Map<String, Object> descriptor = new LinkedHashMap<>();
        descriptor.put("mediaType", type);
        descriptor.put("digest", "sha256:" + digest);
        descriptor.put("size", bytes);
        return descriptor;
    }

    /// Leaves the underlying stream open on close, and forwards array writes in one call.
    private static final class NonClosingOutputStream extends FilterOutputStream {
        NonClosingOutputStream(OutputStream delegate) {
            super(delegate);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
