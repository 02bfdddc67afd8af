package io.mainstay.server.migrate.planner;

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
                            "nacos(core)?auth(?!enabled?$).*|nacossecurityignoreurls"));

    /// Switches that protect data when they are off.
    private static final Pattern PROTECTIVE_WHEN_OFF =
            Pattern.compile("deletetopicenable|logcleanerenable");

    private SettingRisks() {}

    /// @param name in lower case, without separators and the server's prefix for variables
    static boolean isRisky(String name, String value) {
        if (value.matches("(?i)|false|no|off")) {
            return PROTECTIVE_WHEN_OFF.matcher(name).matches();
        }
        return (RISKY.matcher(name).find() && !HARMLESS.matcher(name).matches())
                || value.matches("(?is).*(\\bssl\\b|sasl_|jaas|\"?\\bacl\\b).*");
    }
}
