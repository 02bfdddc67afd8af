package io.mainstay.testkit;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Obtains the settings with which a new node joins a cluster, through the same API that operators
/// use.
public final class JoinSettings {

    private static final Pattern TOKEN = Pattern.compile("\"token\"\\s*:\\s*\"([^\"]+)\"");

    private JoinSettings() {}

    /// Requests an invitation and returns the settings for the new node.
    ///
    /// @param inviter a node of the cluster, or a standalone node
    /// @param address the `host:port` at which the new node reaches the inviter
    public static String[] request(TestNode inviter, String address)
            throws IOException, InterruptedException {
        TestHttp.Response response =
                TestHttp.call(
                        "POST",
                        inviter.httpUrl() + "/api/v1/cluster/invitations",
                        "{\"address\":\"" + address + "\"}");
        Matcher token = TOKEN.matcher(response.body());
        if (!token.find()) {
            throw new IOException("No token in " + response);
        }
        return new String[] {"cluster.join=" + address, "cluster.token=" + token.group(1)};
    }
}
