package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The `RewriteLocationResponseHeader` filter: rewrites the host in `Location` to the one that the
/// client used, and strips a version segment (`/v2`) that the client did not request.
final class LocationFilter implements RouteFilter {

    private static final Pattern VERSIONED = Pattern.compile("^/v\\d+/.*");

    private final String stripMode;
    private final String headerName;
    private final @Nullable String host;
    private final Pattern address;
    private final Pattern versionedAddress;

    private LocationFilter(
            String stripMode,
            String headerName,
            @Nullable String host,
            Pattern address,
            Pattern versionedAddress) {
        this.stripMode = stripMode;
        this.headerName = headerName;
        this.host = host;
        this.address = address;
        this.versionedAddress = versionedAddress;
    }

    static LocationFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args =
                ClauseArguments.of(
                        clause, "stripVersion", "locationHeaderName", "hostValue", "protocols");
        String stripMode = args.text("stripVersion", "AS_IN_REQUEST").toUpperCase(Locale.ROOT);
        if (!stripMode.matches("NEVER_STRIP|AS_IN_REQUEST|ALWAYS_STRIP")) {
            throw args.invalid(
                    "stripVersion", stripMode, "NEVER_STRIP, AS_IN_REQUEST, ALWAYS_STRIP");
        }
        String headerName = args.text("locationHeaderName", "Location");
        String host = args.text("hostValue");
        String before =
                "(?<=^(?:" + args.text("protocols", "https?|ftps?") + ")://)[^:/]+(?::\\d+)?";
        args.text("protocolsRegex");
        args.rejectUnknown();
        return new LocationFilter(
                stripMode,
                headerName,
                host,
                ClauseArguments.pattern(clause.name() + "'s protocols", before + "(?=/)"),
                ClauseArguments.pattern(
                        clause.name() + "'s protocols", before + "(?:/v\\d+)?(?=/)"));
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        context.setTextState(this, context.request().path());
        return null;
    }

    @Override
    public void after(FilterContext context, GatewayResponse response) {
        String location = response.fields().first(headerName);
        String name = host == null ? context.request().host() : host;
        if (location != null && !name.isEmpty()) {
            boolean strips =
                    stripMode.equals("ALWAYS_STRIP")
                            || (stripMode.equals("AS_IN_REQUEST")
                                    && !VERSIONED.matcher(context.textState(this)).matches());
            response.fields()
                    .set(
                            headerName,
                            (strips ? versionedAddress : address)
                                    .matcher(location)
                                    .replaceFirst(Matcher.quoteReplacement(name)));
        }
    }
}
