package io.mainstay.server.config;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.server.config.ConfigOrigin.Layer;
import io.mainstay.server.config.ResolvedConfig.Value;
import io.mainstay.server.identity.IdentitySettings;
import io.mainstay.server.migrate.plan.PlanFile;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.ObjectStoreSettings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Merges defaults, file, environment and flags; later layers override earlier ones. Reports all
/// problems together.
public final class ConfigLoader {

    /// Environment variables of the scripts, the tests and the CLI that are not settings.
    private static final Set<String> NON_SETTING_VARIABLES =
            Set.of(
                    "MAINSTAY_CI",
                    "MAINSTAY_SERVER",
                    "MAINSTAY_USER",
                    "MAINSTAY_PASSWORD",
                    "MAINSTAY_NEW_PASSWORD",
                    "MAINSTAY_CA",
                    "MAINSTAY_TOKEN",
                    "MAINSTAY_CONFIG",
                    "MAINSTAY_JAVA_HOME",
                    "MAINSTAY_COLLECTOR",
                    "MAINSTAY_MEMORY",
                    "MAINSTAY_JAVA_OPTS");

    private static final Pattern SERVICE_LINK =
            Pattern.compile(
                    "MAINSTAY_(SERVICE_.*|PORT(_.*)?|.*_(SERVICE_(HOST|PORT)|PORT_[0-9]+_(TCP|UDP|SCTP))(_.*)?)");

    private static final Set<String> YAML_NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final Pattern HOUR = Pattern.compile("[01]?[0-9]|2[0-3]");

    private final List<ConfigProblem> problems = new ArrayList<>();
    private final Map<String, Value> values = new LinkedHashMap<>();

    private final SettingsCatalog settings;

    private ConfigLoader(SettingsCatalog settings) {
        this.settings = settings;
    }

    /// @param file the YAML file, or null for none
    /// @param flags the `-X key=value` options
    /// @param environment all variables of the process; only those that start with `MAINSTAY_` are
    ///     read
    public static NodeConfig load(
            @Nullable Path file, Map<String, String> flags, Map<String, String> environment)
            throws ConfigException {
        return load(SettingsCatalog.mainstay(), file, flags, environment);
    }

    /// Loads the configuration of a different set of modules.
    public static NodeConfig load(
            SettingsCatalog settings,
            @Nullable Path file,
            Map<String, String> flags,
            Map<String, String> environment)
            throws ConfigException {
        return NodeConfig.of(resolve(settings, file, flags, environment));
    }

    /// Like [#load], but returns the untyped values, for `config show`.
    public static ResolvedConfig resolve(
            @Nullable Path file, Map<String, String> flags, Map<String, String> environment)
            throws ConfigException {
        return resolve(SettingsCatalog.mainstay(), file, flags, environment);
    }

    private static ResolvedConfig resolve(
            SettingsCatalog settings,
            @Nullable Path file,
            Map<String, String> flags,
            Map<String, String> environment)
            throws ConfigException {
        ConfigLoader loader = new ConfigLoader(settings);
        for (Setting setting : settings.all()) {
            loader.values.put(
                    setting.key(),
                    new Value(setting, setting.defaultValue(), ConfigOrigin.DEFAULT));
        }
        if (file != null) {
            YamlConfigReader.read(file, loader::setFromFile, loader.problems);
        }
        loader.applyEnvironment(environment);
        flags.forEach(
                (key, text) -> loader.set(key, text, new ConfigOrigin(Layer.FLAG, "-X " + key)));
        // A drill does not read the plan.
        DrillSettings.applyIfMarked(settings, loader.values);
        loader.applyPlan();
        return loader.finish(StoredSettings.read(new ResolvedConfig(settings, loader.values)));
    }

    /// Returns the configuration with further [StoredSettings].
    public static ResolvedConfig withStored(ResolvedConfig config, Map<String, String> stored)
            throws ConfigException {
        ConfigLoader loader = new ConfigLoader(config.settings());
        config.all().forEach(value -> loader.values.put(value.setting().key(), value));
        return loader.finish(stored);
    }

    private ResolvedConfig finish(Map<String, String> stored) throws ConfigException {
        ResolvedConfig all = new ResolvedConfig(settings, values);
        ConfigOrigin origin = new ConfigOrigin(Layer.STORED, StoredSettings.file(all).toString());
        stored.forEach(
                (key, text) -> {
                    if (!values.containsKey(key) || all.overridingOrigin(key).isEmpty()) {
                        set(key, text, origin);
                    }
                });
        validateCombinations();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return all;
    }

    /// Sets the keys of the migration plan that no layer has set.
    private void applyPlan() {
        ResolvedConfig given = new ResolvedConfig(settings, values);
        MigrationSettings.check(given).forEach(problem -> report(given, problem));
        Path file = given.path(MigrationSettings.PLAN.key()).orElse(null);
        if (file == null) {
            return;
        }
        try {
            Map<String, String> planned = new TreeMap<>(PlanFile.read(file).settings());
            planned.keySet()
                    .removeIf(
                            key ->
                                    values.containsKey(key)
                                            && given.overridingOrigin(key).isPresent());
            planned.forEach(
                    (key, text) -> set(key, text, new ConfigOrigin(Layer.PLAN, file.toString())));
        } catch (IOException e) {
            report(
                    given,
                    new SettingViolation(
                            MigrationSettings.PLAN.key(), String.valueOf(e.getMessage())));
        }
    }

    private void applyEnvironment(Map<String, String> variables) {
        Map<String, String> keys = new HashMap<>();
        settings.all().forEach(setting -> keys.put(setting.environmentName(), setting.key()));
        variables.entrySet().stream()
                .filter(variable -> isSettingVariable(variable.getKey()))
                .filter(variable -> !isServiceLink(variable.getKey(), variable.getValue()))
                .sorted(Map.Entry.comparingByKey())
                .forEach(
                        variable -> {
                            String name = variable.getKey();
                            ConfigOrigin origin =
                                    new ConfigOrigin(
                                            Layer.ENVIRONMENT, "environment variable " + name);
                            String key = keys.get(name);
                            if (key == null) {
                                reportUnknown(
                                        name,
                                        origin,
                                        SettingsCatalog.nearest(name, List.copyOf(keys.keySet())));
                            } else {
                                set(key, variable.getValue(), origin);
                            }
                        });
    }

    private static boolean isSettingVariable(String name) {
        return name.startsWith("MAINSTAY_") && !NON_SETTING_VARIABLES.contains(name);
    }

    /// Whether Kubernetes injected the variable, for a Service whose name starts with `mainstay`.
    /// The Service `mainstay-kafka` even yields the name of a setting, `MAINSTAY_KAFKA_PORT`.
    private static boolean isServiceLink(String name, String value) {
        return SERVICE_LINK.matcher(name).matches()
                || (name.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*:[0-9]+"));
    }

    /// Skips an empty section, such as one whose keys are all commented out.
    private void setFromFile(String key, String text, ConfigOrigin origin) {
        boolean isEmptySection =
                YAML_NULLS.contains(text)
                        && settings.find(key) == null
                        && values.keySet().stream().anyMatch(known -> known.startsWith(key + "."));
        if (!isEmptySection) {
            set(key, text, origin);
        }
    }

    private void set(String key, String text, ConfigOrigin origin) {
        Setting setting = settings.find(key);
        if (setting == null) {
            reportUnknown(key, origin, settings.nearest(key));
            return;
        }
        Optional<String> rejection = setting.validate(text);
        if (rejection.isPresent()) {
            problems.add(new ConfigProblem(key, origin, rejection.get()));
        } else {
            values.put(key, new Value(setting, setting.normalize(text), origin));
        }
    }

    private void reportUnknown(String key, ConfigOrigin origin, Optional<String> nearest) {
        String hint = nearest.map(" Did you mean %s?"::formatted).orElse("");
        problems.add(new ConfigProblem(key, origin, "there is no setting " + key + "." + hint));
    }

    private void validateCombinations() {
        ResolvedConfig all = new ResolvedConfig(settings, values);
        if (all.path("tls.certificate").isPresent() != all.path("tls.key").isPresent()) {
            Value given =
                    all.value(
                            all.path("tls.certificate").isPresent()
                                    ? "tls.certificate"
                                    : "tls.key");
            problems.add(
                    new ConfigProblem(
                            given.setting().key(),
                            given.origin(),
                            "TLS needs both tls.certificate and tls.key; only "
                                    + given.setting().key()
                                    + " is set"));
        }
        Value segment = all.value("journal.segment-bytes");
        if (all.number("journal.segment-bytes") % 4_096 != 0) {
            problems.add(
                    new ConfigProblem(
                            segment.setting().key(),
                            segment.origin(),
                            "journal.segment-bytes is \""
                                    + segment.text()
                                    + "\", allowed: a multiple of 4,096"));
        }
        for (String key : List.of("data.dir", "bind", "node.id")) {
            Value value = all.value(key);
            if (value.text().isBlank()) {
                problems.add(new ConfigProblem(key, value.origin(), key + " must not be empty"));
            }
        }
        Value advertised = all.value(AdvertisedAddress.NODE_HOST.key());
        if (!advertised.text().isEmpty() && AdvertisedAddress.ofNode(all) == null) {
            problems.add(
                    new ConfigProblem(
                            advertised.setting().key(),
                            advertised.origin(),
                            "advertised-host is \"%s\", allowed: a host name or address, without a port"
                                    .formatted(advertised.text())));
        }
        validateCollector(all.value("traces.otlp-endpoint"));
        TlsSettings.check(all).forEach(problem -> report(all, problem));
        RoleSettings.check(all).forEach(problem -> report(all, problem));
        validateAllowList(all);
        validateUniquePorts(all);
        validateBackups(all);
        for (DomainFactory domain : settings.modules().domains()) {
            domain.check(all).forEach(problem -> report(all, problem));
        }
        for (HeadFactory head : settings.modules().heads()) {
            head.check(all).forEach(problem -> report(all, problem));
        }
    }

    private void report(ResolvedConfig all, SettingViolation problem) {
        Value value = all.value(problem.key());
        problems.add(new ConfigProblem(problem.key(), value.origin(), problem.message()));
    }

    private void validateAllowList(ResolvedConfig all) {
        String key = OutboundPolicy.ALLOW_LIST.key();
        OutboundPolicy.validate(all.list(key))
                .ifPresent(reason -> report(all, new SettingViolation(key, key + ": " + reason)));
    }

    private void validateCollector(Value endpoint) {
        if (!endpoint.text().isEmpty() && !isHttpUrl(endpoint.text())) {
            problems.add(
                    new ConfigProblem(
                            endpoint.setting().key(),
                            endpoint.origin(),
                            "traces.otlp-endpoint is \""
                                    + endpoint.display()
                                    + "\", allowed: an http:// or https:// URL with a host, and without user, query or fragment"));
        }
    }

    private static boolean isHttpUrl(String text) {
        try {
            URI url = new URI(text);
            return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    && url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getQuery() == null
                    && url.getFragment() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    private void validateBackups(ResolvedConfig all) {
        Path data = Path.of(all.text("data.dir")).toAbsolutePath().normalize();
        if (all.path("backup.folder")
                .filter(directory -> directory.toAbsolutePath().normalize().startsWith(data))
                .isPresent()) {
            report(
                    all,
                    new SettingViolation(
                            "backup.folder",
                            "backup.folder is \"%s\", which is inside the data directory, so each backup would contain the earlier ones; allowed: any other directory"
                                    .formatted(all.text("backup.folder"))));
        }
        IdentitySettings.check(all).forEach(violation -> report(all, violation));
        ArchiveSettings.check(all).forEach(violation -> report(all, violation));
        ObjectStoreSettings.check(all).forEach(violation -> report(all, violation));
        List<String> hours = all.list(SettingsCatalog.BACKUP_HOURS);
        if (hours.isEmpty() || !hours.stream().allMatch(hour -> HOUR.matcher(hour).matches())) {
            report(
                    all,
                    new SettingViolation(
                            SettingsCatalog.BACKUP_HOURS,
                            "%s is \"%s\", allowed: comma-separated hours of the day from 0 to 23, for example 2,14"
                                    .formatted(
                                            SettingsCatalog.BACKUP_HOURS,
                                            all.text(SettingsCatalog.BACKUP_HOURS))));
        }
    }

    private void validateUniquePorts(ResolvedConfig all) {
        Map<Integer, HeadPort> owners = new HashMap<>();
        // A listener that the operator has not asked for leaves its default port to the others.
        List<HeadPort> ports =
                settings.modules().heads().stream()
                        .filter(head -> !head.isOptInAfterUpgrade() || head.isConfigured(all))
                        .flatMap(
                                head ->
                                        head.ports().stream()
                                                .filter(
                                                        port ->
                                                                head.enabledPorts(all).stream()
                                                                        .anyMatch(
                                                                                each ->
                                                                                        each.id()
                                                                                                .equals(
                                                                                                        port
                                                                                                                .id()))))
                        .toList();
        for (HeadPort head : ports) {
            int port = head.port(all);
            if (port == 0 || !head.isEnabled(all)) {
                continue;
            }
            HeadPort other = owners.putIfAbsent(port, head);
            if (other != null) {
                report(
                        all,
                        new SettingViolation(
                                head.id() + ".port",
                                "%s.port and %s.port are both %d; change one of the ports or disable its listener"
                                        .formatted(other.id(), head.id(), port)));
            }
        }
    }
}
