package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Encodes an instance as XML in the format of Netflix's XStream codec, indented as a member of
/// `applications`. As with [InstanceJsonWriter], the output ends before `actionType`.
final class InstanceXmlWriter {

    private static final String INDENT = "      ";

    private InstanceXmlWriter() {}

    static byte[] encode(RegisteredInstance instance, boolean compact) {
        EurekaInstanceFields fields = new EurekaInstanceFields(instance);
        StringBuilder xml = new StringBuilder(1_600);
        xml.append("    <instance>\n");
        writeElement(xml, "instanceId", instance.key().instanceId());
        writeElement(xml, "hostName", instance.host());
        writeElement(xml, "app", instance.key().service());
        writeElement(xml, "ipAddr", instance.ip());
        writeElement(xml, "status", fields.status());
        if (!compact) {
            writeElement(xml, "overriddenstatus", fields.overriddenStatus());
        }
        writePort(xml, "port", instance.port());
        writePort(xml, "securePort", instance.securePort());
        if (!compact) {
            writeElement(xml, "countryId", fields.countryId());
        }
        writeDataCenter(xml, fields);
        if (!compact) {
            writeLease(xml, fields);
            writeMap(xml, "metadata", fields.metadata(), INDENT);
            writeIfSet(xml, "homePageUrl", fields);
            writeIfSet(xml, "statusPageUrl", fields);
            writeIfSet(xml, "healthCheckUrl", fields);
            writeIfSet(xml, "secureHealthCheckUrl", fields);
            writeIfSet(xml, "appGroupName", fields);
        }
        writeIfSet(xml, "asgName", fields);
        if (!instance.vip().isEmpty()) {
            writeElement(xml, "vipAddress", instance.vip());
        }
        if (!instance.secureVip().isEmpty()) {
            writeElement(xml, "secureVipAddress", instance.secureVip());
        }
        if (!compact) {
            writeElement(
                    xml,
                    "isCoordinatingDiscoveryServer",
                    Boolean.parseBoolean(fields.attribute("isCoordinatingDiscoveryServer", "false"))
                            ? "true"
                            : "false");
        }
        writeElement(xml, "lastUpdatedTimestamp", Long.toString(instance.changedMs()));
        if (!compact) {
            writeElement(xml, "lastDirtyTimestamp", Long.toString(fields.lastDirtyMs()));
        }
        return xml.toString().getBytes(StandardCharsets.UTF_8);
    }

    static byte[] tail(String action) {
        return (INDENT + "<actionType>" + action + "</actionType>\n    </instance>\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /// Escapes XML's special characters. Characters that XML 1.0 cannot represent become U+FFFD.
    static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '<' -> escaped.append("&lt;");
                case '>' -> escaped.append("&gt;");
                case '&' -> escaped.append("&amp;");
                case '"' -> escaped.append("&quot;");
                case '\'' -> escaped.append("&apos;");
                case '\r' -> escaped.append("&#xd;");
                default -> escaped.append(isXmlChar(text, i) ? c : '\uFFFD');
            }
        }
        return escaped.toString();
    }

    private static boolean isXmlChar(String text, int i) {
        char c = text.charAt(i);
        if (Character.isHighSurrogate(c)) {
            return i + 1 < text.length() && Character.isLowSurrogate(text.charAt(i + 1));
        }
        if (Character.isLowSurrogate(c)) {
            return i > 0 && Character.isHighSurrogate(text.charAt(i - 1));
        }
        return c >= 0x20 && c < 0xFFFE || c == '\t' || c == '\n';
    }

    private static void writeElement(StringBuilder xml, String name, String value) {
        xml.append(INDENT).append('<').append(name).append('>');
        xml.append(escape(value)).append("</").append(name).append(">\n");
    }

    private static void writeIfSet(StringBuilder xml, String name, EurekaInstanceFields fields) {
        String value = fields.attribute(name);
        if (value != null) {
            writeElement(xml, name, value);
        }
    }

    private static void writePort(StringBuilder xml, String name, Endpoint port) {
        xml.append(INDENT).append('<').append(name).append(" enabled=\"").append(port.enabled());
        xml.append("\">").append(port.number()).append("</").append(name).append(">\n");
    }

    private static void writeDataCenter(StringBuilder xml, EurekaInstanceFields fields) {
        xml.append(INDENT).append("<dataCenterInfo class=\"");
        xml.append(escape(fields.dataCenterClass())).append("\">\n");
        xml.append(INDENT).append("  <name>").append(fields.dataCenterName()).append("</name>\n");
        if (fields.dataCenterName().equals("Amazon")) {
            writeMap(xml, "metadata", fields.dataCenterMetadata(), INDENT + "  ");
        }
        xml.append(INDENT).append("</dataCenterInfo>\n");
    }

    private static void writeLease(StringBuilder xml, EurekaInstanceFields fields) {
        RegisteredInstance instance = fields.instance();
        xml.append(INDENT).append("<leaseInfo>\n");
        writeNumber(xml, "renewalIntervalInSecs", fields.renewalSeconds());
        writeNumber(xml, "durationInSecs", fields.durationSeconds());
        writeNumber(xml, "registrationTimestamp", instance.registeredMs());
        writeNumber(xml, "lastRenewalTimestamp", instance.registeredMs());
        writeNumber(xml, "evictionTimestamp", 0);
        writeNumber(xml, "serviceUpTimestamp", instance.upSinceMs());
        xml.append(INDENT).append("</leaseInfo>\n");
    }

    private static void writeNumber(StringBuilder xml, String name, long value) {
        xml.append(INDENT).append("  <").append(name).append('>').append(value);
        xml.append("</").append(name).append(">\n");
    }

    private static void writeMap(
            StringBuilder xml, String name, Map<String, String> entries, String indent) {
        if (entries.isEmpty()) {
            xml.append(indent).append('<').append(name);
            xml.append(" class=\"java.util.Collections$EmptyMap\"/>\n");
            return;
        }
        xml.append(indent).append('<').append(name).append(">\n");
        entries.forEach(
                (key, value) -> {
                    String element = XStreamNameCodec.encode(key);
                    xml.append(indent).append("  <").append(element).append('>');
                    xml.append(escape(value)).append("</").append(element).append(">\n");
                });
        xml.append(indent).append("</").append(name).append(">\n");
    }
}
