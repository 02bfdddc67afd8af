package io.mainstay.head.base;

import io.mainstay.common.setting.SettingViolation;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import java.io.IOException;
import java.util.List;

/// How a protocol comes into the program: its ports, its settings, and its start. The server has a list of these and knows no more of any of them.
///
/// ```
/// ports, settings → the configuration is read → check → prepare, all heads → start, one after the other
/// ```
public interface HeadFactory {

    /// Those that it may listen on, the main one first.
    List<HeadPort> ports();

    /// Its own keys beside those of its ports.
    default List<Setting> settings() {
        return List.of();
    }

    /// What is wrong with values that are right each for itself. Reads no files.
    default List<SettingViolation> check(SettingValues values) {
        return List.of();
    }

    /// Whether it is started. By default: if one of its ports is on.
    default boolean isEnabled(SettingValues values) {
        return ports().stream().anyMatch(port -> port.isEnabled(values));
    }

    /// Whether the node starts without this head where another program has its port, as long as nobody has set one of the port's keys: it came with a later release, and
    /// who ran a node beside that program before still can.
    default boolean toleratesPortConflict() {
        return false;
    }

    /// Whether that holds for these values.
    default boolean toleratesPortConflict(SettingValues values) {
        return toleratesPortConflict()
                && ports().stream()
                        .noneMatch(
                                port ->
                                        values.isExplicitlySet(port.id() + ".port")
                                                || values.isExplicitlySet(port.id() + ".enabled"));
    }

    /// Whether its clients need topics or transactions: where the node has no copy of those the head does not listen.
    default boolean requiresDataReplica() {
        return false;
    }

    /// Offers other heads what they may ask of this one. Called before any head starts, whether this one will or not.
    ///
    /// @throws IOException with a sentence for people
    default void prepare(HeadContext context) throws IOException {}

    /// Listens; returns when clients are served.
    ///
    /// @throws IOException with a sentence for people, as [PortUnavailableException]; nothing is left open then
    Head start(HeadContext context) throws IOException;
}
