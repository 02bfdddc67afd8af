package io.mainstay.head.base;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import org.jspecify.annotations.Nullable;

/// The address that clients are instructed to connect to.
///
/// @param port the port, or 0 for the one that the client connected to
public record AdvertisedAddress(String host, int port) {

    /// The host of all protocols that have no setting of their own.
    public static final Setting NODE_HOST =
            Setting.of(
                    Setting.Type.TEXT,
                    "advertised-host",
                    "",
                    "Host name or address by which clients reach this node. Kafka, RocketMQ, Redis, Seata, Apollo and the registry hand it out, unless they have an advertised address of their own.");

    /// Returns the address in a protocol's setting, or else in [#NODE_HOST]; `null` if neither has one.
    public static @Nullable AdvertisedAddress of(SettingValues values, String key) {
        return values.text(key).isEmpty() ? ofNode(values) : parse(values.text(key));
    }

    /// Returns the address in [#NODE_HOST], or `null`. An IPv6 address needs no brackets there.
    public static @Nullable AdvertisedAddress ofNode(SettingValues values) {
        String host = values.text(NODE_HOST.key());
        AdvertisedAddress address =
                parse(
                        host.matches("[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*")
                                ? "[" + host + "]"
                                : host);
        return address != null && address.port == 0 ? address : null;
    }

    /// Parses `host`, `host:port`, or a bracketed IPv6 address with an optional port. Returns
    /// `null` if the text is invalid.
    public static @Nullable AdvertisedAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        boolean withPort = colon > text.lastIndexOf(']') && colon >= 0;
        String host = withPort ? text.substring(0, colon) : text;
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        if (host.isBlank() || host.indexOf('/') >= 0 || host.indexOf(' ') >= 0) {
            return null;
        }
        if (!withPort) {
            return new AdvertisedAddress(host, 0);
        }
        String digits = text.substring(colon + 1);
        if (!digits.matches("\\d{1,5}")) {
            return null;
        }
        int port = Integer.parseInt(digits);
        return port >= 1 && port <= 65_535 ? new AdvertisedAddress(host, port) : null;
    }
}
