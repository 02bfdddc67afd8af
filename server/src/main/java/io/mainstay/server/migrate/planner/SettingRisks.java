package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.ComposeVariables;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/// Recognizes the settings of a server that affect retention, eviction or access.
///
/// It matches words, not known settings, so that those of later versions and of plugins count too. The
/// exceptions are settings of stock files and images that cannot affect a client of a node.
final class SettingRisks {
    private static final Pattern RISKY =
            Pattern.compile(
                    "retention|reservedtime|expir|ttl|evict|maxmemory|cleanup|compact|quotabackend|^createtopics"
                            + "|acl|auth|sasl|ssl|tls|jaas|secur|pass|secret|token|user|permission|encrypt"
                            + "|renamecommand|disablecommands|^include|whitelist|whiteremote|allowlist|readonly");

    private static final Pattern HARMLESS =
            Pattern.compile(
                    String.join(
                            "|",
                            "lazyfree.*|acllogmaxlen|activeexpire.*|maxmemorysamples|(replica|slave)(readonly|ignoremaxmemory)",
                            "master(auth|user|password)|.*erl(ang)?cookie|loopbackusers.*|initialclustertoken|4lw.*",
                            "allow(plaintextlistener|emptypassword|anonymouslogin|noneauthentication)",
                            "logretentioncheckinterval.*|.*(interbroker|controller|jmx|metrics|classpath).*|.*securityprotocolmap",
                            "(mysql|springdatasource|db|storedb).*",
                            "user(home|dir|timezone|language|country)|javasecurityegd|xx.*|.*(log4j|accesslog).*|setcookie",
                            "nacos(core)?auth(?!enabled?$).*|nacossecurityignoreurls"));

    /// Switches that protect data when they are off.
    private static final Pattern PROTECTIVE_WHEN_OFF =
            Pattern.compile("deletetopicenable|logcleanerenable");

    /// The names under which a server takes further settings, such as `JAVA_OPTS`.
    private static final Pattern OPTIONS =
            Pattern.compile(".*(opts?|optext|options|args|flags|extra|config|json)");

    /// A word of a command line or of a configuration text, and its value after `=`.
    private static final Pattern NESTED = Pattern.compile("(?:-D)?([\\w.:+-]+)(?:=([^\\s,;]*))?");

    private SettingRisks() {}

    /// @param name in lower case, without separators and the server's prefix for variables
    static boolean isRisky(String name, String value) {
        return isRiskyItself(name, value)
                || !nestedRisks(name, value).isEmpty()
                || (OPTIONS.matcher(name).matches() && !ComposeVariables.isResolved(value));
    }

    /// Returns the risky settings within a value, such as JVM options, Erlang arguments or JSON, as
    /// `name=value` with normalized names. A word without a value counts as `true`.
    static List<String> nestedRisks(String name, String value) {
        if (HARMLESS.matcher(name).matches() || !value.matches("(?s)-.*|.*[\\s={].*")) {
            return List.of();
        }
        return NESTED.matcher(value)
                .results()
                .<String>mapMulti(
                        (word, risks) -> {
                            String key =
                                    word.group(1)
                                            .toLowerCase(Locale.ROOT)
                                            .replaceAll("[^a-z0-9]", "");
                            String text = Objects.requireNonNullElse(word.group(2), "true");
                            if (isRiskyItself(key, text)) {
                                risks.accept(key + "=" + text.toLowerCase(Locale.ROOT));
                            }
                        })
                .toList();
    }

    private static boolean isRiskyItself(String name, String value) {
        if (value.matches("(?i)|false|no|off")) {
            return PROTECTIVE_WHEN_OFF.matcher(name).matches();
        }
        return (RISKY.matcher(name).find() && !HARMLESS.matcher(name).matches())
                || value.matches("(?is).*(\\bssl\\b|sasl_|jaas|\"?\\bacl\\b).*");
    }
}
