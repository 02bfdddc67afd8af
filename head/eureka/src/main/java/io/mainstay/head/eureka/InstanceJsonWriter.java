package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Encodes an instance as JSON in Netflix's legacy format and field order, with timestamps and
/// booleans as strings. Never add a field: Spring's decoder fails on unknown ones.
///
/// The output ends before `actionType`, the only field that differs between responses.
/// [EurekaFormat] supplies that tail.
final class InstanceJsonWriter {

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int TYPICAL_BYTES = 1_024;

    private InstanceJsonWriter() {}

    static byte[] encode(RegisteredInstance instance, boolean compact) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(TYPICAL_BYTES);
        byte[] encoded;
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            if (compact) {
                writeCompact(json, new EurekaInstanceFields(instance));
            } else {
                writeFull(json, new EurekaInstanceFields(instance));
            }
            json.flush();
            // Copy the bytes before the generator closes the object.
            encoded = out.toByteArray();
        }
        return encoded;
    }

    /// Encodes a JSON string, including its quotes.
    static byte[] quote(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length() + 16);
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeString(text);
        }
        return out.toByteArray();
    }

    static byte[] tail(String action) {
        return (",\"actionType\":\"" + action + "\"}").getBytes(StandardCharsets.US_ASCII);
    }

    private static void writeFull(JsonGenerator json, EurekaInstanceFields fields) {
        RegisteredInstance instance = fields.instance();
        writeIdentity(json, instance);
        json.writeStringProperty("status", fields.status());
        json.writeStringProperty("overriddenStatus", fields.overriddenStatus());
        writePort(json, "port", instance.port());
        writePort(json, "securePort", instance.securePort());
        json.writeNumberProperty("countryId", Integer.parseInt(fields.countryId()));
        writeDataCenter(json, fields);
        writeLease(json, fields);
        json.writeObjectPropertyStart("metadata");
        fields.metadata().forEach(json::writeStringProperty);
        json.writeEndObject();
        writeIfSet(json, "homePageUrl", fields);
        writeIfSet(json, "statusPageUrl", fields);
        writeIfSet(json, "healthCheckUrl", fields);
        writeIfSet(json, "secureHealthCheckUrl", fields);
        writeIfSet(json, "appGroupName", fields);
        writeIfSet(json, "asgName", fields);
        writeVips(json, instance);
        json.writeStringProperty(
                "isCoordinatingDiscoveryServer",
                Boolean.parseBoolean(fields.attribute("isCoordinatingDiscoveryServer", "false"))
                        ? "true"
                        : "false");
        json.writeStringProperty("lastUpdatedTimestamp", Long.toString(instance.changedMs()));
        json.writeStringProperty("lastDirtyTimestamp", Long.toString(fields.lastDirtyMs()));
    }

    private static void writeCompact(JsonGenerator json, EurekaInstanceFields fields) {
        RegisteredInstance instance = fields.instance();
        writeIdentity(json, instance);
        json.writeStringProperty("status", fields.status());
        writePort(json, "port", instance.port());
        writePort(json, "securePort", instance.securePort());
        writeDataCenter(json, fields);
        writeIfSet(json, "asgName", fields);
        writeVips(json, instance);
        json.writeNumberProperty("lastUpdatedTimestamp", instance.changedMs());
    }

    private static void writeIdentity(JsonGenerator json, RegisteredInstance instance) {
        json.writeStringProperty("instanceId", instance.key().instanceId());
        json.writeStringProperty("hostName", instance.host());
        json.writeStringProperty("app", instance.key().service());
        json.writeStringProperty("ipAddr", instance.ip());
    }

    private static void writePort(JsonGenerator json, String name, Endpoint port) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("$", port.number());
        json.writeStringProperty("@enabled", Boolean.toString(port.enabled()));
        json.writeEndObject();
    }

    private static void writeDataCenter(JsonGenerator json, EurekaInstanceFields fields) {
        json.writeObjectPropertyStart("dataCenterInfo");
        json.writeStringProperty("@class", fields.dataCenterClass());
        json.writeStringProperty("name", fields.dataCenterName());
        if (fields.dataCenterName().equals("Amazon")) {
            json.writeObjectPropertyStart("metadata");
            fields.dataCenterMetadata().forEach(json::writeStringProperty);
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    /// Heartbeats are soft state and not part of a revision, so the last renewal is reported as the
    /// registration time, which is never later than the real one.
    private static void writeLease(JsonGenerator json, EurekaInstanceFields fields) {
        RegisteredInstance instance = fields.instance();
        json.writeObjectPropertyStart("leaseInfo");
        json.writeNumberProperty("renewalIntervalInSecs", fields.renewalSeconds());
        json.writeNumberProperty("durationInSecs", fields.durationSeconds());
        json.writeNumberProperty("registrationTimestamp", instance.registeredMs());
        json.writeNumberProperty("lastRenewalTimestamp", instance.registeredMs());
        json.writeNumberProperty("evictionTimestamp", 0);
        json.writeNumberProperty("serviceUpTimestamp", instance.upSinceMs());
        json.writeEndObject();
    }

    private static void writeVips(JsonGenerator json, RegisteredInstance instance) {
        if (!instance.vip().isEmpty()) {
            json.writeStringProperty("vipAddress", instance.vip());
        }
        if (!instance.secureVip().isEmpty()) {
            json.writeStringProperty("secureVipAddress", instance.secureVip());
        }
    }

    private static void writeIfSet(JsonGenerator json, String name, EurekaInstanceFields fields) {
        String value = fields.attribute(name);
        if (value != null) {
            json.writeStringProperty(name, value);
        }
    }
}
