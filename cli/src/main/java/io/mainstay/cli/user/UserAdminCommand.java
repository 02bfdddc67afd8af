package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Base class for commands that manage the users of a running node.
abstract class UserAdminCommand extends AdminCommand {

    static final String USERS_PATH = "/users";

    static String userPath(String name) {
        return USERS_PATH + "/" + AdminClient.encodeSegment(name);
    }

    static String tokenPath(String name, String label) {
        return userPath(name) + "/tokens/" + AdminClient.encodeSegment(label);
    }

    /// Returns a message suffix with the namespaces that a user is restricted to; empty if
    /// unrestricted.
    static String namespaceSuffix(List<String> namespaces) {
        return namespaces.isEmpty() ? "" : " in " + String.join(", ", namespaces);
    }

    /// Rejects `--quiet`, which would hide a secret that is shown only once.
    void rejectQuiet(String secret, String hint) {
        if (isQuiet()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--quiet would hide the "
                            + secret
                            + ", which is shown only once; nothing was changed"
                            + hint);
        }
    }

    /// Returns an output line with the secret that the node generated; empty if it generated none.
    static String secretLine(@Nullable Object response, String field, String label) {
        Object secret = CliJson.member(response, field);
        return secret == null ? "" : "\n" + label + ", shown this once: " + TextTable.text(secret);
    }

    /// Returns one item per token of a user from the admin API.
    static List<Object> tokensOf(@Nullable Object user) {
        List<Object> tokens = new ArrayList<>();
        for (Object label : CliJson.list(user, "tokens")) {
            Map<String, @Nullable Object> token = new LinkedHashMap<>();
            token.put("user", CliJson.member(user, "name"));
            token.put("label", label);
            token.put("role", CliJson.member(user, "role"));
            token.put("namespaces", CliJson.member(user, "namespaces"));
            tokens.add(token);
        }
        return tokens;
    }

    /// @throws CliException if the user or the token does not exist
    static Object findToken(AdminClient client, String name, String label) {
        return ListItemFinder.find(
                tokensOf(client.get(userPath(name))),
                "token " + label + " of user " + name,
                token -> label.equals(CliJson.member(token, "label")));
    }
}
