package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay user password`
@Command(
        name = "password",
        description =
                "Changes a password. An ADMIN can change any user's, others only their own. Tokens stay valid.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user password ann --user root             generates one and prints it once",
            "  mainstay user password ann --prompt --user ann     changes your own password",
            "",
            "The password comes from --prompt or MAINSTAY_NEW_PASSWORD. Otherwise a random one is generated and printed once."
        })
final class ChangePasswordCommand extends UserAdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Mixin private NewPasswordOptions password = new NewPasswordOptions();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        String chosen = password.read(name);
        if (chosen != null) {
            body.put("password", chosen);
        } else {
            rejectQuiet("random password", ": set MAINSTAY_NEW_PASSWORD");
        }
        String current = ownPassword(name);
        if (current != null) {
            body.put("current", current);
        }
        Object response = client.put(userPath(name) + "/password", body);
        printResult(
                response,
                "changed the password of " + name + secretLine(response, "password", "Password"));
        return ExitCode.OK;
    }
}
