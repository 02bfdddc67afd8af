package io.mainstay.head.base;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Plugs a protocol into the server: describes its ports, logins and settings, and starts its
/// [Head]. The server knows protocols only through a list of these factories. The access warnings,
/// `doctor`, the start banner, the ports page, the image and the Helm chart all derive from them.
///
/// ```
/// ports, settings → load configuration → check → prepare all heads → start each head in order
/// ```
public interface HeadFactory {

    /// Returns the ports that the head may listen on, the main one first.
    List<HeadPort> ports();

    /// Returns the ports that follow from one of [#ports].
    default List<DerivedPort> derivedPorts() {
        return List.of();
    }

    /// Returns whether the head also listens on the UDP ports with the numbers of its [#ports].
    default boolean usesUdp() {
        return false;
    }

    /// Returns the head's name in messages and responses, which is the id of its main port.
    default String name() {
        return ports().getFirst().id();
    }

    /// Names the program that probably uses a default port of the head if that port is taken.
    default String likelyPortOwner() {
        return PortUnavailableException.UNKNOWN_OWNER;
    }

    /// Returns when the head's clients need credentials.
    default HeadLogin login() {
        return HeadLogin.WITH_FIRST_USER;
    }

    /// Returns the names under which the head may [count its connections][HeadContext#traffic]. By
    /// default those are the ids of its ports.
    default List<String> protocols() {
        return Stream.concat(
                        ports().stream().map(HeadPort::id),
                        derivedPorts().stream().map(DerivedPort::id))
                .toList();
    }

    /// Returns those of [#settings] that give the address to which the head sends its clients. Their
    /// keys have the form `NAME.advertised-…`.
    default List<Setting> advertisedAddressSettings() {
        return settings().stream()
                .filter(setting -> setting.key().contains(".advertised-"))
                .toList();
    }

    /// Returns the values, by key, that give each of the head's listeners a free port.
    default Map<String, String> freePortSettings(SettingValues values) {
        Map<String, String> free = new LinkedHashMap<>();
        ports().forEach(port -> free.put(port.portKey(), "0"));
        return free;
    }

    /// Returns the head's settings, apart from those of its ports.
    default List<Setting> settings() {
        return List.of();
    }

    /// Validates combinations of values that are each valid on their own. Reads no files.
    default List<SettingViolation> check(SettingValues values) {
        return List.of();
    }

    /// Returns whether the head is started. By default it is if one of its ports is enabled.
    default boolean isEnabled(SettingValues values) {
        return ports().stream().anyMatch(port -> port.isEnabled(values));
    }

    /// Returns those of [#ports] and [#derivedPorts] that a started head binds.
    default List<ConfiguredPort> enabledPorts(SettingValues values) {
        List<ConfiguredPort> enabled = new ArrayList<>();
        for (HeadPort port : ports()) {
            if (port.isEnabled(values)) {
                enabled.add(new ConfiguredPort(port.id(), port.portKey(), port.port(values)));
            }
        }
        for (DerivedPort port : derivedPorts()) {
            if (port.base().isEnabled(values)) {
                enabled.add(
                        new ConfiguredPort(port.id(), port.base().portKey(), port.port(values)));
            }
        }
        return enabled;
    }

    /// Returns the configured ports of a started head that accept plaintext, by [Endpoint#id].
    default Map<String, Integer> plaintextPorts(SettingValues values) {
        Map<String, Integer> plaintext = new LinkedHashMap<>();
        for (HeadPort port : ports()) {
            if (port.isEnabled(values) && port.acceptsPlaintext(values)) {
                plaintext.put(port.id(), port.port(values));
            }
        }
        for (DerivedPort port : derivedPorts()) {
            if (plaintext.containsKey(port.base().id())) {
                plaintext.put(port.id(), port.port(values));
            }
        }
        return plaintext;
    }

    /// Returns whether the node starts without this head if another program uses its port and none
    /// of the port's keys is set. Meant for heads added in a later release, so that a node that ran
    /// beside that program still starts after an upgrade.
    default boolean toleratesPortConflict() {
        return false;
    }

    /// Returns whether a port conflict is tolerated with these settings.
    default boolean toleratesPortConflict(SettingValues values) {
        return toleratesPortConflict() && !isConfigured(values);
    }

    /// Returns whether the head stays off on a data directory of 0.2.0 or earlier until it [is configured][#isConfigured].
    default boolean isOptInAfterUpgrade() {
        return false;
    }

    /// Returns whether a key of one of the head's ports is set.
    default boolean isConfigured(SettingValues values) {
        return ports().stream().anyMatch(port -> port.isConfigured(values));
    }

    /// Returns whether applications load their configuration from this head. They take a missing
    /// document for an empty one, so it opens only after a migration plan is applied.
    default boolean servesConfiguration() {
        return false;
    }

    /// Returns whether the head is of use to its clients while the node has an outage. If not, the
    /// servers for binary protocols and gRPC close its connections, and accept none. HTTP clients stay:
    /// they get an error for each request, and try their next address.
    default boolean keepsClientsDuring(NodeOutage outage) {
        return false;
    }

    /// Registers the services that this head provides to other heads. Called before any head
    /// starts, even if this one is disabled.
    ///
    /// @throws IOException with a user-facing message
    default void prepare(HeadContext context) throws IOException {}

    /// Starts listening, and returns once clients can be served.
    ///
    /// @throws IOException with a user-facing message, such as [PortUnavailableException]; no
    ///     resources are left open
    Head start(HeadContext context) throws IOException;
}
