package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegistryView.Kind;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

import java.util.ArrayList;
import java.util.List;

/// Encodes replication batches for a Eureka peer and parses its responses.
final class EurekaPeerCodec {

    /// @param entity the peer's registration, if the response includes one
    record ItemResult(int status, @Nullable InstanceDocument entity) {}

    private EurekaPeerCodec() {}

    /// Encodes the body of `POST peerreplication/batch/`.
    static byte[] encodeBatch(List<OutboundReplicationItem> items) {
        Buffer json = Buffer.buffer("{\"replicationList\":[");
        for (int i = 0; i < items.size(); i++) {
            json.appendString(i == 0 ? "{" : ",{");
            append(json, items.get(i));
            json.appendString("}");
        }
        return json.appendString("]}").getBytes();
    }

    private static void append(Buffer json, OutboundReplicationItem item) {
        json.appendString("\"appName\":")
                .appendBytes(InstanceJsonWriter.quote(item.key().service()));
        json.appendString(",\"id\":")
                .appendBytes(InstanceJsonWriter.quote(item.key().instanceId()));
        json.appendString(",\"action\":\"" + item.action() + "\"");
        if (item.instance() != null) {
            EurekaInstanceFields fields = new EurekaInstanceFields(item.instance());
            json.appendString(",\"lastDirtyTimestamp\":" + fields.lastDirtyMs());
            json.appendString(",\"status\":\"" + item.status() + "\"");
            json.appendString(",\"overriddenStatus\":\"" + fields.overriddenStatus() + "\"");
            if (item.action() == OutboundReplicationItem.Action.Register) {

                json.appendString(",\"instanceInfo\":")
                        .appendBytes(EurekaFormat.JSON.encode(item.instance()));
                json.appendBytes(EurekaFormat.JSON.tail(Kind.ADDED));
            }
        }
    }

    /// Parses a batch response: one result per item, in order.
    static List<ItemResult> parseResults(byte[] body) throws InvalidEurekaInputException {
        List<ItemResult> results = new ArrayList<>();
        try (JsonParser parser =
                EurekaJsonReader.FACTORY.createParser(ObjectReadContext.empty(), body)) {
            require(parser.nextToken() == JsonToken.START_OBJECT);
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean list = parser.currentName().equals("responseList");
                if (parser.nextToken() == JsonToken.START_ARRAY && list) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        results.add(parseResult(parser));
                    }
                } else {
                    parser.skipChildren();
                }
            }
        } catch (JacksonException cause) {
            throw EurekaJsonReader.malformed(cause);
        }
        return results;
    }

    private static ItemResult parseResult(JsonParser parser) throws InvalidEurekaInputException {
        int status = 0;
        InstanceDocument entity = null;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if (name.equals("statusCode") && value == JsonToken.VALUE_NUMBER_INT) {
                status = parser.getIntValue();
            } else if (name.equals("responseEntity") && value == JsonToken.START_OBJECT) {
                entity = new InstanceDocument();
                EurekaJsonReader.readObject(parser, entity, "", true);
            } else {
                parser.skipChildren();
            }
        }
        return new ItemResult(status, entity);
    }

    /// Parses the instances of a full fetch.
    static List<InstanceDocument> parseApplications(byte[] body)
            throws InvalidEurekaInputException {
        List<InstanceDocument> instances = new ArrayList<>();
        try (JsonParser parser =
                EurekaJsonReader.FACTORY.createParser(ObjectReadContext.empty(), body)) {
            require(parser.nextToken() == JsonToken.START_OBJECT);
            collect(parser, "", instances);
        } catch (JacksonException cause) {
            throw EurekaJsonReader.malformed(cause);
        }
        return instances;
    }

    /// Descends `applications` → `application` → `instance`. Each level is an array or, as some
    /// servers write it, a single object.
    private static void collect(JsonParser parser, String parent, List<InstanceDocument> instances)
            throws InvalidEurekaInputException {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            if (!name.equals(childOf(parent))) {
                parser.nextToken();
                parser.skipChildren();
            } else if (parser.nextToken() == JsonToken.START_ARRAY) {
                while (parser.nextToken() == JsonToken.START_OBJECT) {
                    readElement(parser, name, instances);
                }
            } else if (parser.currentToken() == JsonToken.START_OBJECT) {
                readElement(parser, name, instances);
            }
        }
    }

    private static void readElement(
            JsonParser parser, String name, List<InstanceDocument> instances)
            throws InvalidEurekaInputException {
        if (name.equals("instance")) {
            InstanceDocument document = new InstanceDocument();
            EurekaJsonReader.readObject(parser, document, "", false);
            instances.add(document);
        } else {
            collect(parser, name, instances);
        }
    }

    private static String childOf(String name) {
        return switch (name) {
            case "" -> "applications";
            case "applications" -> "application";
            default -> "instance";
        };
    }

    private static void require(boolean isObject) throws InvalidEurekaInputException {
        if (!isObject) {
            throw new InvalidEurekaInputException("The body is not a JSON object.");
        }
    }
}
