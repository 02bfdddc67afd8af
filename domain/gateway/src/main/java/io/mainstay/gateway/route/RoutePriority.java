package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.PlanSettings;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// The priority of a route under overload, set by the route metadata `rank`. The lowest priority is
/// shed first, and is served again automatically when the load drops.
public enum RoutePriority {
    LOW,
    NORMAL,
    HIGH;

    private static final String ALLOWED = "low, normal, high";

    static RoutePriority of(@Nullable String text, String key) throws BadClauseException {
        try {
            return text == null ? NORMAL : valueOf(text.strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw new BadClauseException(key + " is '" + text + "', allowed: " + ALLOWED);
        }
    }

    /// The load shedding policy.
    ///
    /// @param maxRequests the number of in-flight requests on this node above which `low` is shed;
    ///     `normal` is shed at 1.5 times and `high` at twice that number; 0 for no limit
    /// @param forcedUpTo set by an operator to always shed this priority and lower ones; `null` for
    ///     none
    public record LoadShedding(int maxRequests, @Nullable RoutePriority forcedUpTo) {

        static LoadShedding of(PlanSettings settings) throws BadClauseException {
            String forced = settings.text("load.shed");
            double max = settings.number("load.most-requests", 0);
            if (max < 0 || max > 1_000_000) {
                throw new BadClauseException(
                        "load.most-requests is %.0f, allowed: 0 to 1000000".formatted(max));
            }
            return new LoadShedding(
                    (int) max, forced == null || forced.equals("none") ? null : of(forced));
        }

        private static RoutePriority of(String forced) throws BadClauseException {
            return RoutePriority.of(forced, "load.shed");
        }

        /// @param inFlight the number of in-flight requests on this node
        public boolean shouldShed(RoutePriority priority, int inFlight) {
            return forcedUpTo != null && priority.compareTo(forcedUpTo) <= 0
                    || maxRequests > 0 && inFlight > maxRequests * (2L + priority.ordinal()) / 2;
        }
    }
}
