package io.mainstay.cli.server;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SavedServer;
import io.mainstay.cli.SavedServerStore;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/// `mainstay server login`
@Command(
        name = "login",
        description =
                "Logs in at the node's OpenID provider, with a code that you confirm in any browser. Saves the session under a name that --server accepts; it lasts up to 12 hours. If that name exists, --server and --ca may be omitted.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server login prod --server https://mainstay.example.org --use",
            "  mainstay server login prod"
        })
final class ServerLoginCommand extends SaveServerCommand {

    /// RFC 8628.
    private static final long SLOW_DOWN_SECONDS = 5;

    @Override
    protected void prepare() {
        if (isOnCommandLine("--token") || isOnCommandLine("--user")) {
            throw new CliException(
                    ExitCode.USAGE, "--token and --user do not apply; see 'mainstay server save'");
        }
        if (SavedServerStore.load().all().get(name()) instanceof SavedServer saved) {
            server().defaultTo(saved, this::isOnCommandLine);
        }
        server().dropCredentials();
    }

    @Override
    SavedServer verify(AdminClient client) {
        Object grant = client.post("/session/device", Map.of());
        printNotice(
                "Open %s and confirm the code %s"
                        .formatted(
                                TextTable.text(CliJson.member(grant, "url")),
                                TextTable.text(CliJson.member(grant, "userCode"))));
        Object session = awaitSession(client, grant);
        printNotice(
                "Logged in as %s with the role %s"
                        .formatted(
                                TextTable.text(CliJson.member(session, "user")),
                                CliJson.member(session, "role")));
        SavedServer target = server().toSave();
        return new SavedServer(
                target.url(), String.valueOf(CliJson.member(session, "token")), null, target.ca());
    }

    private static @Nullable Object awaitSession(AdminClient client, @Nullable Object grant) {
        Map<String, String> body =
                Map.of("deviceCode", String.valueOf(CliJson.member(grant, "deviceCode")));
        long intervalSeconds = Math.max(1, seconds(grant, "intervalSeconds"));
        for (long left = seconds(grant, "expiresInSeconds"); left > 0; left -= intervalSeconds) {
            try {
                TimeUnit.SECONDS.sleep(intervalSeconds);
                return client.post("/session/device/token", body);
            } catch (CliException failure) {
                if (failure.errorCode().equals("slow-down")) {
                    intervalSeconds += SLOW_DOWN_SECONDS;
                } else if (!failure.errorCode().equals("authorization-pending")) {
                    throw failure;
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new CliException(ExitCode.INTERRUPTED, "interrupted", interrupted);
            }
        }
        throw new CliException(ExitCode.AUTH, "the code was not confirmed in time: log in again");
    }

    private void printNotice(String line) {
        err().println(line);
        err().flush();
    }

    private static long seconds(@Nullable Object grant, String field) {
        return CliJson.member(grant, field) instanceof Number number ? number.longValue() : 0;
    }
}
