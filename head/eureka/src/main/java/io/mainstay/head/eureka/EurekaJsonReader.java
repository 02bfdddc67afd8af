package io.mainstay.head.eureka;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

import java.util.ArrayList;
import java.util.List;

/// Parses JSON from Eureka clients and servers leniently: values may be numbers or strings, null or
/// absent, and the `instance` wrapper is optional.
final class EurekaJsonReader {

    static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(EurekaLimits.MAX_DEPTH)
                                    .maxNameLength(8 << 10)
                                    .maxStringLength(EurekaLimits.MAX_REGISTRATION_BYTES)
                                    .maxNumberLength(64)
                                    .build())
                    .build();

    private EurekaJsonReader() {}

    static InstanceDocument readInstance(byte[] body) throws InvalidEurekaInputException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new InvalidEurekaInputException("The body is not a JSON object.");
            }
            InstanceDocument document = new InstanceDocument();
            readObject(parser, document, "", true);
            if (parser.nextToken() != null) {
                throw new InvalidEurekaInputException(
                        "The body has trailing content after the JSON object.");
            }
            return document;
        } catch (JacksonException cause) {
            throw malformed(cause);
        }
    }

    /// Parses the items of a peer's replication batch, in order.
    static List<InboundReplicationItem> readBatch(byte[] body) throws InvalidEurekaInputException {
        List<InboundReplicationItem> items = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new InvalidEurekaInputException("The body is not a JSON object.");
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean list = parser.currentName().equals("replicationList");
                if (parser.nextToken() == JsonToken.START_ARRAY && list) {
                    readItems(parser, items);
                } else {
                    parser.skipChildren();
                }
            }
        } catch (JacksonException cause) {
            throw malformed(cause);
        }
        return items;
    }

    private static void readItems(JsonParser parser, List<InboundReplicationItem> items)
            throws InvalidEurekaInputException {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.currentToken() != JsonToken.START_OBJECT) {
                throw new InvalidEurekaInputException("replicationList must contain only objects.");
            }
            if (items.size() == EurekaLimits.MAX_BATCH_ITEMS) {
                throw new InvalidEurekaInputException(
                        "The batch has more than %d items."
                                .formatted(EurekaLimits.MAX_BATCH_ITEMS));
            }
            items.add(readItem(parser));
        }
    }

    private static InboundReplicationItem readItem(JsonParser parser)
            throws InvalidEurekaInputException {
        InboundReplicationItem item = new InboundReplicationItem();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if (value == JsonToken.START_OBJECT && name.equals("instanceInfo")) {
                InstanceDocument document = new InstanceDocument();
                readObject(parser, document, "", true);
                item.instance(document);
            } else if (value.isScalarValue()) {
                if (value != JsonToken.VALUE_NULL) {
                    item.put(name, parser.getString());
                }
            } else {
                parser.skipChildren();
            }
        }
        return item;
    }

    /// Reads to the end of the current object. If `wrapped`, a member named `instance` holds the
    /// instance itself.
    static void readObject(
            JsonParser parser, InstanceDocument document, String prefix, boolean wrapped)
            throws InvalidEurekaInputException {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String path = prefix + parser.currentName();
            JsonToken value = parser.nextToken();
            if (value == JsonToken.VALUE_NULL) {
                continue;
            }
            if (value.isScalarValue()) {
                document.put(path, parser.getString());
            } else if (InstanceDocument.mustBeScalar(path)) {
                throw new InvalidEurekaInputException("%s must be a scalar value.".formatted(path));
            } else if (value == JsonToken.START_OBJECT && wrapped && path.equals("instance")) {
                readObject(parser, document, "", false);
            } else if (value == JsonToken.START_OBJECT && isNested(path)) {
                document.beginObject(path);
                readObject(parser, document, path + ".", false);
            } else if (isNested(path)) {
                throw new InvalidEurekaInputException("%s must be an object.".formatted(path));
            } else {
                parser.skipChildren();
            }
        }
    }

    private static boolean isNested(String path) {
        return switch (path) {
            case "port",
                    "securePort",
                    "leaseInfo",
                    "metadata",
                    "dataCenterInfo",
                    "dataCenterInfo.metadata" ->
                    true;
            default -> false;
        };
    }

    static InvalidEurekaInputException malformed(JacksonException cause) {
        // Omit the parser's own message, which refers to its internal settings.
        int line = cause.getLocation() == null ? 0 : cause.getLocation().getLineNr();
        return new InvalidEurekaInputException(
                "The body is not valid JSON (line %d).".formatted(line), cause);
    }
}
