package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.DerivedPort;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.modules.ServerModules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Renders the heads' descriptions for the places that cannot read them at run time: the ports page,
/// the Dockerfile and the Helm chart.
public final class PortListings {

    /// Users' manifests refer to the chart's ports by these released names.
    private static final Map<String, String> CHART_NAMES =
            Map.of("rabbitmq", "management", "rabbitmq-metrics", "metrics");

    /// Kubernetes's limit for the name of a container's port.
    private static final int MAX_CHART_NAME_CHARS = 15;

    /// @param base the port itself, or the one that it is derived from
    private record Row(
            HeadFactory head, HeadPort base, String id, int number, String description) {}

    private final ServerModules modules;
    private final List<Row> rows = new ArrayList<>();

    public PortListings(ServerModules modules) {
        this.modules = modules;
        for (HeadFactory head : modules.heads()) {
            for (HeadPort port : head.ports()) {
                rows.add(new Row(head, port, port.id(), port.defaultPort(), port.description()));
            }
            for (DerivedPort port : head.derivedPorts()) {
                rows.add(
                        new Row(
                                head,
                                port.base(),
                                port.id(),
                                port.defaultPort(),
                                port.description()));
            }
        }
    }

    /// Returns the page with its generated sections replaced.
    public String portsPage(String page) throws ConfigException {
        return replaceSection(
                replaceSection(page, "ports", portsTable()), "advertised", advertisedTable());
    }

    private static String replaceSection(String page, String name, String content) {
        String marker = "<!-- generated: " + name + " -->\n";
        assertThat(page).contains(marker);
        int start = page.indexOf(marker) + marker.length();
        return page.substring(0, start)
                + "\n"
                + content
                + "\n"
                + page.substring(page.indexOf("<!-- end -->", start));
    }

    private String portsTable() throws ConfigException {
        StringBuilder table =
                new StringBuilder(
                        """
                | Port | Name | Protocol | With `tls.certificate` | [Login on loopback](security.md#authentication-on-loopback) | Notes |
                |---|---|---|---|---|---|
                """);
        for (Row row : rows) {
            table.append(
                    "| %d | `%s` | %s | %s | %s | %s |\n"
                            .formatted(
                                    row.number,
                                    row.id,
                                    capitalize(row.description),
                                    encryption(row),
                                    login(row),
                                    String.join(". ", notes(row))));
        }
        return table.toString();
    }

    /// Leaves names such as gRPC and dtm as they are.
    private static String capitalize(String description) {
        return description.matches("(gRPC|dtm) .*")
                ? description
                : Character.toUpperCase(description.charAt(0)) + description.substring(1);
    }

    private static String encryption(Row row) {
        return switch (row.base.encryption()) {
            case NEVER -> "plaintext";
            case ALWAYS -> "TLS only";
            case WITH_CERTIFICATE -> "TLS";
            case OPTIONAL -> "plaintext and TLS";
        };
    }

    private static String login(Row row) {
        return switch (row.head.login()) {
            case NONE -> "none";
            case WITH_FIRST_USER -> "once a user exists";
            case MESSAGING -> "`guest` until a user exists";
            case WHILE_CLOSED -> "while closed";
        };
    }

    private List<String> notes(Row row) throws ConfigException {
        if (!row.id.equals(row.base.id())) {
            return List.of(
                    "Always `%s` + %d; has no keys of its own"
                            .formatted(row.base.portKey(), row.number - row.base.defaultPort()));
        }
        List<String> notes = new ArrayList<>();
        if (!row.base.enabledByDefault()) {
            notes.add("Off by default");
        }
        if (row.base.encryption() == Encryption.ALWAYS) {
            notes.add("Needs a certificate");
        }
        for (HeadPort other : row.head.ports()) {
            if (!other.equals(row.base) && !runsWithout(row.head, other)) {
                notes.add("Open only with `" + other.id() + "`");
            }
        }
        if (row.head.toleratesPortConflict()) {
            notes.add("[Optional](#port-conflicts)");
        }
        if (row.head.isOptInAfterUpgrade() && row.id.equals(row.head.name())) {
            notes.add(
                    "May be off [after an upgrade](upgrading.md#upgrade-from-an-earlier-release)");
        }
        return notes;
    }

    /// Whether the head starts when that port is off and all its others could open.
    private boolean runsWithout(HeadFactory head, HeadPort off) throws ConfigException {
        Map<String, String> flags =
                new HashMap<>(Map.of("tls.certificate", "node.crt", "tls.key", "node.key"));
        head.ports().forEach(port -> flags.put(port.id() + ".enabled", "" + !port.equals(off)));
        return head.isEnabled(
                ConfigLoader.load(SettingsCatalog.of(modules), null, flags, Map.of()).values());
    }

    private String advertisedTable() {
        StringBuilder table = new StringBuilder("| Listener | Settings |\n|---|---|\n");
        for (HeadFactory head : modules.heads()) {
            String keys =
                    head.advertisedAddressSettings().stream()
                            .map(setting -> "`" + setting.key() + "`")
                            .collect(Collectors.joining(", "));
            if (!keys.isEmpty()) {
                table.append("| `%s` | %s |\n".formatted(head.name(), keys));
            }
        }
        return table.toString();
    }

    /// Returns the Dockerfile, exposing the ports that can listen without a certificate.
    public String dockerfile(String current) {
        String ports =
                rows.stream()
                        .filter(row -> row.base.encryption() != Encryption.ALWAYS)
                        .map(
                                row ->
                                        row.number
                                                + (row.head.usesUdp()
                                                        ? " " + row.number + "/udp"
                                                        : ""))
                        .collect(Collectors.joining(" "));
        assertThat(current).contains("\nEXPOSE ");
        return current.replaceFirst("(?m)^EXPOSE .*", "EXPOSE " + ports);
    }

    /// Returns the chart's template with the ports of the pods and the Service.
    public String chartTemplate() {
        return """
                {{/* The open client ports, by name. Generated from the server's heads by ReferencePagesTest. */}}
                {{- define "mainstay.ports" }}
                %s{{- if eq (include "mainstay.tlsRequired" .) "false" }}
                %s{{- end }}
                {{- if (.Values.tls).secret }}
                %s{{- end }}
                {{- end }}
                """
                .formatted(
                        chartPorts(Set.of(Encryption.WITH_CERTIFICATE, Encryption.OPTIONAL)),
                        chartPorts(Set.of(Encryption.NEVER)),
                        chartPorts(Set.of(Encryption.ALWAYS)));
    }

    private String chartPorts(Set<Encryption> kinds) {
        StringBuilder lines = new StringBuilder();
        for (Row row : rows) {
            boolean isForMigration =
                    row.base.encryption() == Encryption.ALWAYS && !row.base.enabledByDefault();
            if (kinds.contains(row.base.encryption()) && !isForMigration) {
                String name = CHART_NAMES.getOrDefault(row.id, row.id);
                assertThat(name).hasSizeLessThanOrEqualTo(MAX_CHART_NAME_CHARS);
                lines.append(name).append(": ").append(row.number).append('\n');
                if (row.head.usesUdp()) {
                    lines.append(name).append("-udp: ").append(row.number).append('\n');
                }
            }
        }
        return lines.toString();
    }

    /// Returns the ports that a node opens with the default settings, by name.
    Map<String, Integer> defaultPorts() {
        return rows.stream()
                .filter(
                        row ->
                                row.base.enabledByDefault()
                                        && row.base.encryption() != Encryption.ALWAYS)
                .collect(Collectors.toMap(Row::id, Row::number));
    }
}
