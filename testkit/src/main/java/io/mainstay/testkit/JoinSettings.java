package io.mainstay.testkit;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What lets one more node into the cluster of another, as people are told it.
public final class JoinSettings {

    private static final Pattern TOKEN = Pattern.compile("\"token\"\\s*:\\s*\"([^\"]+)\"");

    private JoinSettings() {}

    /// Settings for the next node.
    ///
    /// @param inviter a node of the cluster, or one that is alone yet
    /// @param address `host:port` at which the next node reaches that one
    public static String[] request(NodeProcess inviter, String address)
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
