package io.mainstay.common.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// The metadata of a backup. Readers ignore unknown fields.
///
/// @param createdAt the UTC time in ISO 8601 format
/// @param node the name of the node
/// @param version the version of the program that wrote the backup
/// @param cluster the id of the source cluster; a restored cluster gets a new id
/// @param segmentBytes the size of the journal's segment files
/// @param bytes the approximate disk space that a restore needs
/// @param singleVoter whether the node was the only voter. Earlier releases backed up only such
///     nodes, and omit this field
/// @param warning names the data that the backup lacks; empty if there is none
/// @param converted the data group that a restore makes of each `single` group of another node
/// @param tiered whether it may refer to objects of tiered storage. Earlier releases omit this field
public record BackupHeader(
        String createdAt,
        String node,
        String version,
        String cluster,
        int segmentBytes,
        long bytes,
        boolean singleVoter,
        String warning,
        Map<Integer, Integer> converted,
        boolean tiered) {

    private static final String CONVERTED = "converted.";

    public ByteBuffer encode() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("made", createdAt);
        fields.put("node", node);
        fields.put("version", version);
        fields.put("cluster", cluster);
        fields.put("segment-bytes", segmentBytes);
        fields.put("bytes", bytes);
        fields.put("alone", singleVoter);
        if (!warning.isEmpty()) {
            fields.put("warning", warning);
        }
        if (tiered) {
            fields.put("tiered", true);
        }
        converted.forEach((from, to) -> fields.put(CONVERTED + from, to));
        StringBuilder text = new StringBuilder();
        fields.forEach(
                (name, value) ->
                        text.append(name)
                                .append('=')
                                .append(value.toString().replaceAll("\\R", " "))
                                .append('\n'));
        return StandardCharsets.UTF_8.encode(text.toString());
    }

    /// @throws IOException if a field is missing
    public static BackupHeader decode(BackupFrame frame) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        String text = StandardCharsets.UTF_8.decode(frame.payload()).toString();
        for (String line : text.split("\n")) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                fields.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        try {
            return new BackupHeader(
                    requireField(fields, "made"),
                    requireField(fields, "node"),
                    requireField(fields, "version"),
                    requireField(fields, "cluster"),
                    Integer.parseInt(requireField(fields, "segment-bytes")),
                    Long.parseLong(requireField(fields, "bytes")),
                    !"false".equals(fields.get("alone")),
                    fields.getOrDefault("warning", ""),
                    readConverted(fields),
                    "true".equals(fields.get("tiered")));
        } catch (NumberFormatException e) {
            throw new IOException("Invalid backup header: " + e.getMessage(), e);
        }
    }

    private static Map<Integer, Integer> readConverted(Map<String, String> fields) {
        Map<Integer, Integer> converted = new TreeMap<>();
        fields.forEach(
                (name, value) -> {
                    if (name.startsWith(CONVERTED)) {
                        converted.put(
                                Integer.valueOf(name.substring(CONVERTED.length())),
                                Integer.valueOf(value));
                    }
                });
        return converted;
    }

    private static String requireField(Map<String, String> fields, String name) throws IOException {
        String value = fields.get(name);
        if (value == null) {
            throw new IOException("The backup header lacks the field " + name);
        }
        return value;
    }
}
