package io.mainstay.configuration.git;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.SearchPath;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The settings `documents.git.*`.
public record GitSettings(SettingValues values) {

    public static final String PREFIX = "documents.git.";
    public static final String URL_KEY = PREFIX + "uri";

    private static final Setting URL =
            text(
                    "uri",
                    "",
                    "HTTP or HTTPS URL of a Git repository whose files are mirrored into documents. Use the same documents.git settings on all nodes that have one.");
    private static final Setting USERNAME =
            text("username", "", "User name for the Git repository.");
    private static final Setting PASSWORD =
            text("password", "", "Password or access token for the Git repository.").asSecret();
    private static final Setting NAMESPACE =
            text("namespace", NamespaceName.DEFAULT, "Namespace of the documents from Git.");
    private static final Setting DEFAULT_LABEL =
            text(
                    "default-label",
                    "",
                    "Branch or tag that becomes DEFAULT_GROUP. If empty: main, or else master.");
    private static final Setting LABELS =
            Setting.of(
                    Setting.Type.LIST,
                    "documents.git.labels",
                    "",
                    "Further branches and tags, each of which becomes a group of its name. * matches any characters.");
    private static final Setting SEARCH_PATHS =
            Setting.of(
                    Setting.Type.LIST,
                    "documents.git.search-paths",
                    "",
                    "Directories that Spring Cloud Config searches besides the root, the last one with the highest precedence. They may contain *, **, {application}, {profile} and {label}.");
    private static final Setting POLL_INTERVAL =
            Setting.number(
                    "documents.git.poll-interval-ms",
                    "30000",
                    "ms",
                    1_000,
                    86_400_000,
                    "Time between checks for new commits.");
    private static final Setting WEBHOOK_SECRET =
            text(
                            "webhook-secret",
                            "",
                            "Secret with which the Git server may call POST /monitor on the spring-config port, instead of a login.")
                    .asSecret();

    public static final List<Setting> ALL =
            List.of(
                    URL,
                    USERNAME,
                    PASSWORD,
                    NAMESPACE,
                    DEFAULT_LABEL,
                    LABELS,
                    SEARCH_PATHS,
                    POLL_INTERVAL,
                    WEBHOOK_SECRET);

    private static Setting text(String name, String defaultValue, String description) {
        return Setting.of(Setting.Type.TEXT, PREFIX + name, defaultValue, description);
    }

    public boolean isEnabled() {
        return !uri().isEmpty();
    }

    public List<SettingViolation> check() {
        if (!isEnabled()) {
            return ALL.stream()
                    .filter(setting -> !values.text(setting.key()).equals(setting.defaultValue()))
                    .map(setting -> violation(setting, "needs documents.git.uri"))
                    .toList();
        }
        List<SettingViolation> violations = new ArrayList<>();
        if (!isHttpUrl(uri())) {
            violations.add(
                    violation(
                            URL,
                            "must be an http:// or https:// URL without credentials or placeholders; SSH and local repositories are not supported"));
        }
        if (username().isEmpty() && !password().isEmpty()) {
            violations.add(violation(PASSWORD, "needs documents.git.username"));
        }
        if (!NamespaceName.isValid(namespace())) {
            violations.add(violation(NAMESPACE, "must have " + NamespaceName.RULE));
        }
        if (!searchPaths().stream().allMatch(SearchPath::isValid)) {
            violations.add(
                    violation(
                            SEARCH_PATHS,
                            "allows no '..' or '?', and only the placeholders {application}, {profile} and {label}"));
        }
        return violations;
    }

    private static SettingViolation violation(Setting setting, String message) {
        return new SettingViolation(setting.key(), setting.key() + " " + message);
    }

    private static boolean isHttpUrl(String text) {
        try {
            URI uri = new URI(text);
            return text.matches("https?://[^?#]+")
                    && uri.getHost() != null
                    && uri.getUserInfo() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    String uri() {
        return values.text(URL.key());
    }

    String username() {
        return values.text(USERNAME.key());
    }

    String password() {
        return values.text(PASSWORD.key());
    }

    String namespace() {
        return values.text(NAMESPACE.key());
    }

    String webhookSecret() {
        return values.text(WEBHOOK_SECRET.key());
    }

    long pollIntervalMs() {
        return values.number(POLL_INTERVAL.key());
    }

    /// Returns an empty string for Git's usual names.
    String defaultLabel() {
        return values.text(DEFAULT_LABEL.key());
    }

    List<Pattern> labels() {
        return values.list(LABELS.key()).stream().map(GitSettings::glob).toList();
    }

    List<String> searchPaths() {
        return values.list(SEARCH_PATHS.key());
    }

    private static Pattern glob(String text) {
        return Pattern.compile(
                Arrays.stream(text.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")));
    }
}
