package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.PlanSettings;

/// The settings `x-forwarded.*` and `forwarded.enabled`, with a mode for each `X-Forwarded-` header.
public record ForwardedHeaderPolicy(
        Mode client, Mode proto, Mode prefix, Mode port, Mode host, boolean sendsForwarded) {

    public static final ForwardedHeaderPolicy DEFAULT =
            new ForwardedHeaderPolicy(
                    Mode.APPEND, Mode.APPEND, Mode.APPEND, Mode.APPEND, Mode.APPEND, true);

    /// The treatment of the value that a trusted proxy has sent.
    public enum Mode {
        APPEND,
        REPLACE,
        KEEP,
        REMOVE
    }

    static ForwardedHeaderPolicy of(PlanSettings settings) {
        PlanSettings flags = settings.withPrefix("x-forwarded");
        return new ForwardedHeaderPolicy(
                mode(flags, "for"),
                mode(flags, "proto"),
                mode(flags, "prefix"),
                mode(flags, "port"),
                mode(flags, "host"),
                settings.flag("forwarded.enabled", true));
    }

    /// Either all `X-Forwarded-` headers are removed, or none.
    public boolean sendsXForwarded() {
        return client != Mode.REMOVE;
    }

    private static Mode mode(PlanSettings flags, String header) {
        if (!flags.flag("enabled", true)) {
            return Mode.REMOVE;
        }
        if (!flags.flag(header + "-enabled", true)) {
            return Mode.KEEP;
        }
        return flags.flag(header + "-append", true) ? Mode.APPEND : Mode.REPLACE;
    }
}
