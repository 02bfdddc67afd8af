package io.mainstay.configuration.api;

import java.util.Map;

/// An application that reads documents. Gray rules match its address and labels, which it reports
/// itself, so they are no access control.
///
/// @param protocol such as `nacos` or `apollo`
/// @param address an IP address without a port
/// @param application may be empty
public record DocumentClient(
        String protocol, String address, String application, Map<String, String> labels) {
    /// The label for Nacos's `tag` and `Vipserver-Tag`, and for Apollo's `label`.
    public static final String TAG_LABEL = "tag";

    public DocumentClient {
        labels = Map.copyOf(labels);
    }
}
