package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.Console;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/// The options that select a node and the credentials. A password is never an argument, because
/// other users of the machine can read arguments.
public final class ServerOptions {

    private static final String DEFAULT_URL = "http://127.0.0.1:8700";

    @Option(
            names = "--server",
            paramLabel = "SERVER",
            defaultValue = "${env:MAINSTAY_SERVER}",
            showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER,
            description =
                    "Admin address of the node, or a name from 'mainstay server create' (MAINSTAY_SERVER; default "
                            + DEFAULT_URL
                            + ").")
    private @Nullable String server;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            defaultValue = "${env:MAINSTAY_TOKEN}",
            showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER,
            description = "Admin API token (MAINSTAY_TOKEN).")
    private @Nullable String token;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "${env:MAINSTAY_USER}",
            description = "User name; the password comes from MAINSTAY_PASSWORD or a prompt.")
    private @Nullable String user;

    private @Nullable String password;

    /// The user that `password` belongs to.
    private @Nullable String passwordOwner;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            defaultValue = "${env:MAINSTAY_CA}",
            description =
                    "PEM file with the CA of an https node, instead of the JDK's CAs (MAINSTAY_CA).")
    private @Nullable String ca;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Response timeout, 1 to 3600 (default 10).")
    private int timeoutSeconds;

    public AdminClient client() {
        if (timeoutSeconds < 1 || timeoutSeconds > 3_600) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--timeout is " + timeoutSeconds + ", allowed: 1 to 3600 seconds");
        }
        SavedServer resolved = resolve();
        return new AdminClient(
                parseAddress(resolved.url()),
                authorization(resolved),
                resolved.ca() == null || resolved.ca().isBlank()
                        ? null
                        : CaTrustLoader.load("--ca", resolved.ca()),
                Duration.ofSeconds(timeoutSeconds));
    }

    /// Returns a client of another node, as if `--server` named it.
    AdminClient clientOf(String other) {
        ServerOptions options = new ServerOptions();
        options.server = other;
        options.token = token;
        options.user = user;
        options.ca = ca;
        options.timeoutSeconds = timeoutSeconds;
        return options.client();
    }

    /// Explicit options override saved values. A saved token is sent only to its own server.
    private SavedServer resolve() {
        String given = server == null ? "" : server.strip();
        SavedServer saved = given.contains("://") ? null : SavedServerStore.load().find(given);
        if (saved == null) {
            return new SavedServer(given.isEmpty() ? DEFAULT_URL : given, token, user, ca);
        }
        boolean hasCredentials = isGiven(token) || isGiven(user);
        return new SavedServer(
                saved.url(),
                hasCredentials ? token : saved.token(),
                hasCredentials ? user : saved.user(),
                isGiven(ca) ? ca : saved.ca());
    }

    /// Extends a connection failure if `--server` may be a mistyped name of a saved server, which
    /// was then tried as a host name.
    CliException withUnsavedNameHint(CliException failure) {
        String given = server == null ? "" : server.strip();
        boolean unreachable =
                failure.exitCode() == ExitCode.CANNOT_CONNECT
                        || failure.exitCode() == ExitCode.TIMEOUT;
        boolean isName = given.matches("[\\w.-]+") && !given.matches("localhost|[\\d.]+");
        if (!unreachable || !isName || SavedServerStore.load().find(given) != null) {
            return failure;
        }
        return new CliException(
                failure.exitCode(),
                failure.getMessage()
                        + "\nno saved server is named '"
                        + given
                        + "', so it was used as a host name; see 'mainstay server list'",
                failure);
    }

    private static boolean isGiven(@Nullable String value) {
        return value != null && !value.isBlank();
    }

    /// Whether creating a client would prompt for a password.
    boolean wouldPromptForPassword() {
        SavedServer resolved = resolve();
        return !isGiven(resolved.token())
                && isGiven(resolved.user())
                && System.getenv("MAINSTAY_PASSWORD") == null;
    }

    /// Takes every option that is not on the command line from `saved`, instead of from the
    /// environment, which may describe another node. The token and the user are replaced together.
    public void defaultTo(SavedServer saved, Predicate<String> isOnCommandLine) {
        boolean hasServer = isOnCommandLine.test("--server");
        // A full URL, so that it is not looked up as the name of another saved server.
        server =
                parseAddress(hasServer && server != null ? server.strip() : saved.url()).toString();
        boolean hasToken = isOnCommandLine.test("--token");
        boolean hasUser = isOnCommandLine.test("--user");
        if (hasToken || hasUser) {
            token = hasToken ? token : null;
            user = hasUser ? user : null;
        } else {
            token = saved.token();
            user = saved.user();
        }
        if (!isOnCommandLine.test("--ca")) {
            ca = saved.ca();
        }
    }

    /// Sends no credentials, whatever the environment or a saved server has.
    public void dropCredentials() {
        SavedServer resolved = toSave();
        server = resolved.url();
        ca = resolved.ca();
        token = null;
        user = null;
    }

    /// Returns these options in the form that `mainstay server create` stores.
    public SavedServer toSave() {
        SavedServer resolved = resolve();
        String file = resolved.ca();
        return new SavedServer(
                parseAddress(resolved.url()).toString(),
                isGiven(resolved.token()) ? resolved.token() : null,
                isGiven(resolved.user()) ? resolved.user() : null,
                isGiven(file) ? Path.of(file).toAbsolutePath().toString() : null);
    }

    /// Returns the supplied password if the command authenticates as `name`, otherwise null.
    public @Nullable String ownPassword(String name) {
        return name.equals(passwordOwner) ? password : null;
    }

    static URI parseAddress(String server) {
        String text = server.endsWith("/") ? server.substring(0, server.length() - 1) : server;
        try {
            URI address = URI.create(text.contains("://") ? text : "http://" + text);
            String scheme = address.getScheme();
            if (address.getHost() != null && ("http".equals(scheme) || "https".equals(scheme))) {
                return address;
            }
        } catch (IllegalArgumentException notAnAddress) {
            throw new CliException(ExitCode.USAGE, invalidAddressMessage(server), notAnAddress);
        }
        throw new CliException(ExitCode.USAGE, invalidAddressMessage(server));
    }

    private static String invalidAddressMessage(String server) {
        return "--server is \"" + server + "\", allowed: an address like http://127.0.0.1:8700";
    }

    private @Nullable String authorization(SavedServer resolved) {
        if (isGiven(resolved.token())) {
            return "Bearer " + resolved.token();
        }
        String name = resolved.user();
        if (name == null || name.isBlank()) {
            return null;
        }
        passwordOwner = name;
        password = password(name);
        return AdminClient.basicAuthorization(name, password);
    }

    private static String password(String user) {
        String fromEnvironment = System.getenv("MAINSTAY_PASSWORD");
        if (fromEnvironment != null) {
            return fromEnvironment;
        }
        Console console = System.console();
        char[] typed =
                console == null || !console.isTerminal()
                        ? null
                        : console.readPassword("Password for %s: ", user);
        if (typed == null) {
            throw new CliException(
                    ExitCode.AUTH, "no password for " + user + ": set MAINSTAY_PASSWORD");
        }
        return new String(typed);
    }
}
