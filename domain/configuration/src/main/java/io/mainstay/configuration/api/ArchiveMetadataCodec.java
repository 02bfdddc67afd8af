package io.mainstay.configuration.api;

import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Encodes the two metadata files of a [DocumentArchive].
///
/// ```
/// .meta.yml        GROUP.orders~yaml.app=shop
/// .metadata.yml    metadata: [{group, dataId, type, desc, appName, configTags}]
/// ```
///
/// The second also gets an `encryptedDataKey`, without which an encrypted content would be lost.
final class ArchiveMetadataCodec {

    /// The nesting of an item: in a mapping, in a list, in the root mapping.
    private static final int ITEM_DEPTH = 3;

    private static final int MAX_ITEM_FIELDS = 32;

    private ArchiveMetadataCodec() {}

    static String v1Key(DocumentKey key) {
        return key.group() + "." + key.name().replaceFirst("\\.([^.]*)$", "~$1") + ".app";
    }

    static String encodeV1(List<Document> documents) {
        return documents.stream()
                .filter(each -> !each.metadata().application().isEmpty())
                .map(
                        each ->
                                v1Key(each.key())
                                        + "="
                                        + each.metadata().application().replaceAll("\\R", " ")
                                        + "\r\n")
                .collect(Collectors.joining());
    }

    /// Returns the applications by [#v1Key].
    static Map<String, String> decodeV1(String text) throws DocumentArchive.InvalidException {
        Map<String, String> applications = new HashMap<>();
        for (Iterator<String> lines = text.lines().filter(line -> !line.isBlank()).iterator();
                lines.hasNext(); ) {
            String[] pair = lines.next().split("=", 2);
            if (pair.length != 2) {
                throw new DocumentArchive.InvalidException(
                        "File '.meta.yml' is invalid: expected lines of GROUP.NAME.app=APPLICATION");
            }
            applications.put(pair[0], pair[1]);
            DocumentArchive.checkCount(applications.size());
        }
        return applications;
    }

    static String encodeV2(List<Document> documents) {
        List<Map<String, String>> items = new ArrayList<>();
        for (Document document : documents) {
            DocumentMetadata metadata = document.metadata();
            Map<String, String> item = new LinkedHashMap<>();
            item.put("group", document.key().group());
            item.put("dataId", document.key().name());
            // Nacos rejects an item without a type.
            item.put("type", DocumentTypes.effectiveType(document.key(), metadata));
            item.put("desc", metadata.description());
            item.put("appName", metadata.application());
            item.put("configTags", metadata.tags());
            item.put("encryptedDataKey", metadata.encryptedDataKey());
            item.values().removeIf(String::isEmpty);
            items.add(item);
        }
        // Quoted, because Nacos reads YAML 1.1, in which more plain scalars are not strings.
        DumpSettings settings =
                DumpSettings.builder()
                        .setDefaultFlowStyle(FlowStyle.BLOCK)
                        .setDefaultScalarStyle(ScalarStyle.DOUBLE_QUOTED)
                        .setSplitLines(false)
                        .build();
        return new Dump(settings).dumpToString(Map.of("metadata", items));
    }

    /// Returns the metadata by `GROUP/name`. Reads events, so that nothing recurses or is expanded.
    static Map<String, DocumentMetadata> decodeV2(String text)
            throws DocumentArchive.InvalidException {
        LoadSettings settings =
                LoadSettings.builder()
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .setBufferSize(text.length() + 1)
                        .build();
        Map<String, DocumentMetadata> items = new HashMap<>();
        List<String> scalars = new ArrayList<>();
        int depth = 0;
        try {
            for (Event event : new Parse(settings).parseString(text)) {
                switch (event.getEventId()) {
                    case MappingStart, SequenceStart -> depth++;
                    case MappingEnd, SequenceEnd -> {
                        if (depth-- == ITEM_DEPTH) {
                            addItem(scalars, items);
                            scalars.clear();
                        }
                    }
                    case Scalar -> {
                        ScalarEvent scalar = (ScalarEvent) event;
                        if (depth == ITEM_DEPTH) {
                            scalars.add(
                                    scalar.isPlain() && scalar.getValue().matches("null|~")
                                            ? ""
                                            : scalar.getValue());
                        } else if (!scalar.getValue().equals("metadata")) {
                            throw invalidV2();
                        }
                    }
                    case Alias -> throw invalidV2();
                    default -> {}
                }
                if (depth > ITEM_DEPTH || scalars.size() > 2 * MAX_ITEM_FIELDS) {
                    throw invalidV2();
                }
            }
        } catch (YamlEngineException | IllegalArgumentException malformed) {
            throw invalidV2();
        }
        return items;
    }

    private static void addItem(List<String> scalars, Map<String, DocumentMetadata> items)
            throws DocumentArchive.InvalidException {
        Map<String, String> fields = new HashMap<>();
        for (int i = 0; i + 1 < scalars.size(); i += 2) {
            fields.put(scalars.get(i), scalars.get(i + 1));
        }
        if (!fields.containsKey("group") || !fields.containsKey("dataId")) {
            throw invalidV2();
        }
        items.put(
                fields.get("group") + "/" + fields.get("dataId"),
                new DocumentMetadata(
                        fields.getOrDefault("type", ""),
                        fields.getOrDefault("desc", ""),
                        fields.getOrDefault("appName", ""),
                        fields.getOrDefault("configTags", ""),
                        fields.getOrDefault("encryptedDataKey", "")));
        DocumentArchive.checkCount(items.size());
    }

    private static DocumentArchive.InvalidException invalidV2() {
        return new DocumentArchive.InvalidException(
                "File '.metadata.yml' is invalid: expected YAML with a list 'metadata', whose items have 'group' and 'dataId'");
    }
}
