package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A command on users of a running node.
abstract class UserAdminCommand extends AdminCommand {

    static final String USERS_PATH = "/users";

    static String userPath(String name) {
        return USERS_PATH + "/" + AdminClient.encodeSegment(name);
    }

    static String tokenPath(String name, String label) {
        return userPath(name) + "/tokens/" + AdminClient.encodeSegment(label);
    }

    /// The end of a sentence about a user who is bound to namespaces; empty for one who is not.
    static String namespaceSuffix(List<String> namespaces) {
        return namespaces.isEmpty() ? "" : " in " + String.join(", ", namespaces);
    }

    /// Refuses `--quiet` where it would hide a secret that is shown once.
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

    /// A line about the secret that the node chose, if it did; empty otherwise.
    static String secretLine(@Nullable Object response, String field, String label) {
        Object secret = CliJson.member(response, field);
        return secret == null ? "" : "\n" + label + ", shown this once: " + TextTable.text(secret);
    }
}
