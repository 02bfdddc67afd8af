package io.mainstay.gateway.file;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.GlobalCors;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Binds the settings under Spring Cloud Gateway's prefixes, and the Spring settings that the
/// gateway implements.
///
/// A key is accepted only if it is implemented or is known to affect neither routing nor access.
/// Any other key, including an unknown one, rejects the file. Patterns match
/// [uniform][PropertyNode#uniform] names without indexes.
final class SpringSettingsBinder {

    static final String LOCATOR = "discovery.locator.enabled";
    static final String JWT = "spring.security.oauth2.resourceserver.jwt";

    private static final Pattern IMPLEMENTED =
            Pattern.compile(
                    "httpclient\\.(connect|response)timeout|trustedproxies"
                            + "|filter\\.(secureheaders|localresponsecache)\\..+"
                            + "|filter\\.requestratelimiter\\.emptykeystatuscode"
                            + "|redisratelimiter\\.(replenishrate|burstcapacity|requestedtokens)"
                            + "|setstatus\\.originalstatusheadername|load\\.(shed|mostrequests)"
                            + "|keyresolvers\\..+");

    private static final Pattern FLAGS =
            Pattern.compile(
                    "discovery\\.locator\\.(enabled|lowercaseserviceid)"
                            + "|globalcors\\.addtosimpleurlhandlermapping"
                            + "|filter\\.requestratelimiter\\.denyemptykey"
                            + "|redisratelimiter\\.includeheaders");

    private static final Pattern HARMLESS =
            Pattern.compile(
                    "(metrics|observability|httpserver|xforwarded|forwarded|actuator|handlermapping"
                            + "|restrictivepropertyaccessor|routerefreshlistener"
                            + "|redisroutedefinitionrepository)\\..+"
                            + "|httpclient\\.(pool\\..+|websocket\\..+|wiretap|compression|type"
                            + "|maxheadersize|maxinitiallinelength)"
                            + "|httpclient\\.ssl\\.(\\w+timeout\\w*|useinsecuretrustmanager"
                            + "|defaultconfigurationtype)"
                            + "|(filter|predicate)\\.\\w+\\.enabled"
                            + "|globalfilter\\.(localresponsecache|\\w+cachedbody)\\.enabled"
                            + "|\\w+headersfilter\\..+|formfilter\\.enabled|forwardedbyenabled"
                            + "|streaming\\w+|failonroutedefinitionerror|routefiltercacheenabled"
                            + "|useframeworkretryfilter"
                            + "|discovery\\.locator\\.routeidprefix|redisratelimiter\\.\\w+header");

    /// Flags that keep their default if a placeholder leaves them empty.
    private static final Pattern OPTIONAL_FLAGS =
            Pattern.compile(
                    "x?forwarded(requestheadersfilter)?\\.enabled|loadbalancer\\.use404"
                            + "|xforwarded(requestheadersfilter)?\\.(for|host|port|proto|prefix)(enabled|append)");

    private static final Pattern LIMITER_HEADERS =
            Pattern.compile(
                    "redisratelimiter\\.(remaining|replenishrate|burstcapacity|requestedtokens)header");

    /// Flags that are on by default and cannot be turned off here.
    private static final Pattern ALWAYS_ON =
            Pattern.compile(
                    "enabled|globalfilter\\.\\w+\\.enabled|weightcalculatorfilter\\.enabled"
                            + "|predicate\\.host\\.includeport");

    /// Children of a prefix that are bound separately.
    private static final Pattern BOUND_ELSEWHERE =
            Pattern.compile("routes|routesmap|defaultfilters|clients|apiversion|version");

    private static final Pattern CORS =
            Pattern.compile(
                    "allowed(origins|originpatterns|methods|headers)|exposedheaders"
                            + "|allowcredentials|maxage");

    private final PropertyNode root;
    private final FileDiagnostics diagnostics;
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final Map<String, PropertyNode> sources = new HashMap<>();

    private SpringSettingsBinder(PropertyNode root, FileDiagnostics diagnostics) {
        this.root = root;
        this.diagnostics = diagnostics;
    }

    static SortedMap<String, String> bind(PropertyNode root, FileDiagnostics diagnostics) {
        SpringSettingsBinder binder = new SpringSettingsBinder(root, diagnostics);
        for (String prefix : SpringRouteBinder.PREFIXES) {
            binder.bindGateway(root.child(prefix), prefix.equals("spring.cloud.gateway"));
        }
        binder.bindApiVersion(root.child("spring.webflux.apiversion"));
        binder.bindApiVersion(root.child("spring.mvc.apiversion"));
        binder.bindSecurity();
        for (String prefix : List.of("resilience4j.circuitbreaker", "resilience4j.timelimiter")) {
            root.child(prefix)
                    .leaves()
                    .forEach((key, leaf) -> binder.put(prefix + "." + key, leaf));
        }
        return binder.settings;
    }

    /// Returns the uniform name without list indexes.
    static String pattern(String key) {
        return PropertyNode.uniform(key.replaceAll("\\[\\d+]", ""));
    }

    private void put(String key, PropertyNode leaf) {
        put(key, leaf.value(), leaf);
    }

    private void put(String key, String value, PropertyNode source) {
        PropertyNode other = sources.put(PropertyNode.uniform(key), source);
        if (other != null && !other.value().equals(source.value())) {
            diagnostics.problem(
                    source.line(),
                    "%s conflicts with %s in line %d: remove one of them"
                            .formatted(source.key(), other.key(), other.line()));
        }
        settings.put(key, value);
    }

    private void bindGateway(PropertyNode gateway, boolean outermost) {
        if (gateway.hasValue()) {
            diagnostics.problem(gateway.line(), gateway.key() + " must be a map of settings");
        }
        bindClients(gateway.child("clients"));
        bindApiVersion(gateway.child("apiversion"));
        bindVersion(gateway.child("version"));
        bindCors(gateway.child("globalcors.cors-configurations"));
        for (PropertyNode child : gateway.children()) {
            String name = PropertyNode.uniform(child.name());
            if (BOUND_ELSEWHERE.matcher(name).matches() || (outermost && name.equals("mvc"))) {
                continue;
            }
            if (child.hasValue()) {
                bindSetting(child.name(), child);
            }
            if (outermost && name.equals("server")) {
                child.children().stream()
                        .filter(kind -> !PropertyNode.uniform(kind.name()).matches("web(flux|mvc)"))
                        .forEach(kind -> diagnostics.unsupported(kind, "write webflux or webmvc"));
            } else {
                child.leaves()
                        .forEach(
                                (key, leaf) ->
                                        bindSetting(
                                                child.name()
                                                        + (key.matches("\\d+")
                                                                ? "[" + key + "]"
                                                                : "." + key),
                                                leaf));
            }
        }
    }

    private void bindSetting(String key, PropertyNode leaf) {
        String name = pattern(key);
        if (!leaf.hasValue() || name.startsWith("globalcors.corsconfigurations.")) {
            return;
        }
        if (FLAGS.matcher(name).matches()) {
            put(name.equals(LOCATOR) ? LOCATOR : key, String.valueOf(leaf.flag(false)), leaf);
        } else if (IMPLEMENTED.matcher(name).matches()) {
            if (key.endsWith("]") && !name.startsWith("filter.secureheaders.")) {
                diagnostics.problem(
                        leaf.line(), leaf.key() + ": this setting takes a single value");
            }
            put(key, leaf);
        } else if (OPTIONAL_FLAGS.matcher(name).matches()) {
            bindOptionalFlag(key, leaf);
        } else if (LIMITER_HEADERS.matcher(name).matches()
                && HeaderFields.isValidName(leaf.value())) {
            settings.put(key, leaf.value());
        } else if (HARMLESS.matcher(name).matches()) {
            diagnostics.ignored(leaf);
        } else if (ALWAYS_ON.matcher(name).matches()) {
            if (!leaf.flag(true)) {
                diagnostics.unsupported(leaf, "it cannot be turned off here");
            }
        } else if (name.matches(
                "discovery\\.locator\\.(predicates|filters|(include|url)expression)(\\..*)?")) {
            checkLocator(name, leaf);
        } else if (name.equals("httpclient.readtimeout")) {
            put("httpclient.response-timeout", leaf);
        } else {
            diagnostics.unsupported(leaf, advice(name));
        }
    }

    /// Stores the keys of the Web MVC gateway under the names of the WebFlux gateway.
    private void bindOptionalFlag(String key, PropertyNode leaf) {
        if (!leaf.value().isBlank()) {
            settings.put(
                    key.replaceFirst("(?i)[-_]?request[-_]?headers[-_]?filter", ""),
                    String.valueOf(leaf.flag(false)));
        } else {
            diagnostics.ignored(leaf);
        }
    }

    private static String advice(String name) {
        if (name.startsWith("httpclient.proxy.")) {
            return "the gateway connects to services directly, never through a proxy";
        }
        if (name.startsWith("httpclient.ssl")) {
            return "set gateway.service-ca and gateway.service-certificates on the node instead";
        }
        if (name.matches("(filter\\.request|redis)ratelimiter\\..*")) {
            return "set it in the arguments of each RequestRateLimiter";
        }
        return "it may affect routing or access. Correct its name, or remove it if it does not";
    }

    /// The locator's own predicates and filters are SpEL expressions, which are not evaluated.
    private void checkLocator(String name, PropertyNode leaf) {
        boolean enabled =
                SpringRouteBinder.PREFIXES.stream()
                        .anyMatch(prefix -> root.child(prefix).child(LOCATOR).flag(false));
        if (!enabled) {
            diagnostics.ignored(leaf);
            return;
        }
        String standard =
                switch (name.substring("discovery.locator.".length())) {
                    case "includeexpression" -> "true";
                    case "urlexpression" -> "'lb://'+serviceId";
                    case "filters" -> "StripPrefix=1";
                    default -> "";
                };
        if (!leaf.value().replace(" ", "").equals(standard)) {
            diagnostics.unsupported(
                    leaf,
                    "the discovery locator exposes every registered service at /NAME/**. Turn it off and write a route for each service");
        }
    }

    private void bindClients(PropertyNode clients) {
        if (clients.hasValue()) {
            diagnostics.problem(clients.line(), clients.key() + " must be a map of clients");
        }
        for (PropertyNode client : clients.exactChildren()) {
            String prefix = "clients." + client.name();
            if (client.hasValue()) {
                settings.put(prefix, client.verbatim());
            }
            client.leaves()
                    .forEach(
                            (key, leaf) -> {
                                String field = key.replaceAll("\\[\\d+]$", "");
                                boolean listed =
                                        !field.equals(key)
                                                && pattern(key).matches("(.*\\.)?(roles|scopes)");
                                if (listed) {
                                    settings.merge(
                                            prefix + "." + field,
                                            leaf.verbatim(),
                                            (first, next) -> first + "," + next);
                                } else if (settings.put(prefix + "." + key, leaf.verbatim())
                                        != null) {
                                    diagnostics.problem(
                                            leaf.line(),
                                            leaf.key() + " is also set under another prefix");
                                }
                            });
        }
    }

    private void bindCors(PropertyNode configurations) {
        List<PropertyNode> paths = configurations.children();
        for (int position = 0; position < paths.size(); position++) {
            PropertyNode path = paths.get(position);
            if (!path.isBracketed() || path.hasValue()) {
                diagnostics.problem(
                        path.line(),
                        "%s needs a path pattern in brackets, with settings below it: '[/**]'"
                                .formatted(path.key()));
                continue;
            }
            String prefix = "globalcors.cors-configurations.[" + path.name() + "].";
            path.leaves()
                    .forEach(
                            (key, leaf) -> {
                                if (pattern(key).equals("allowcredentials")) {
                                    settings.put(prefix + key, String.valueOf(leaf.flag(false)));
                                } else if (CORS.matcher(pattern(key)).matches()) {
                                    settings.put(prefix + key, leaf.value());
                                } else if (pattern(key).equals("addtosimpleurlhandlermapping")) {
                                    diagnostics.ignored(leaf);
                                } else {
                                    diagnostics.unsupported(
                                            leaf,
                                            "CORS supports allowed-origins, allowed-origin-patterns, allowed-methods, allowed-headers, exposed-headers, allow-credentials, max-age");
                                }
                            });
            if (paths.size() > 1) {
                settings.put(prefix + GlobalCors.POSITION, Integer.toString(position));
            }
        }
    }

    private void bindApiVersion(PropertyNode version) {
        version.leaves()
                .forEach(
                        (key, leaf) -> {
                            String name = pattern(key);
                            if (name.startsWith("use.mediatypeparameter.")) {
                                put(mediaTypeKey(leaf.name()), leaf);
                            } else if (name.matches(
                                    "default|use\\.(header|queryparameter|pathsegment)")) {
                                put("apiversion." + key, leaf);
                            } else {
                                checkVersion(name, leaf);
                            }
                        });
    }

    private static String mediaTypeKey(String type) {
        return "apiversion.use.media-type-parameter[" + type + "]";
    }

    /// Binds Spring Cloud Gateway's own names for the settings of `apiversion`.
    private void bindVersion(PropertyNode version) {
        version.leaves()
                .forEach(
                        (key, leaf) -> {
                            switch (pattern(key)) {
                                case "defaultversion" -> put("apiversion.default", leaf);
                                case "headername" -> put("apiversion.use.header", leaf);
                                case "pathsegment" -> put("apiversion.use.path-segment", leaf);
                                case "requestparamname" ->
                                        put("apiversion.use.query-parameter", leaf);
                                case "mediatypeparamname" ->
                                        put(
                                                mediaTypeKey(version.child("media-type").text("")),
                                                leaf);
                                case "mediatype" -> {}
                                default -> checkVersion(pattern(key), leaf);
                            }
                        });
    }

    private void checkVersion(String name, PropertyNode leaf) {
        if (name.matches("(detect)?supported(versions)?")) {
            diagnostics.ignored(leaf);
        } else if (leaf.hasValue() && (!name.equals("required") || leaf.flag(false))) {
            diagnostics.unsupported(leaf, "give each route a Version predicate instead");
        }
    }

    private void bindSecurity() {
        root.child("spring.security")
                .leaves()
                .forEach((key, leaf) -> bindSecurity(pattern("spring.security." + key), leaf));
        PropertyNode jwt = root.child(JWT);
        jwt.leaves().forEach((key, leaf) -> put(JWT + "." + key, leaf));
        if (!jwt.leaves().isEmpty()) {
            diagnostics.note(
                    jwt.line(),
                    "every route now requires a token, including routes that the application's code left open; set the route metadata require-token: false to leave a route open");
        }
    }

    private void bindSecurity(String name, PropertyNode leaf) {
        String jwt = name.startsWith(JWT + ".") ? name.substring(JWT.length() + 1) : "";
        if (jwt.matches("jwkseturi|issueruri|audiences|jwsalgorithms?|publickeylocation")
                || (jwt.equals("principalclaimname") && leaf.value().equals("sub"))) {
            return;
        }
        if (jwt.startsWith("authorit")) {
            diagnostics.ignored(leaf);
        } else if (leaf.hasValue()) {
            diagnostics.problem(
                    leaf.line(),
                    leaf.key()
                            + " is not enforced here; the only Spring Security settings that the gateway supports are oauth2.resourceserver.jwt (jwk-set-uri, issuer-uri, audiences, jws-algorithms). Remove the line if the services enforce it themselves");
        }
    }
}
