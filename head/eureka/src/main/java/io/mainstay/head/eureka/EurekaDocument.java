package io.mainstay.head.eureka;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// A document that clients fetch, before its instances are encoded. Immutable.
///
/// @param head the text before the applications
/// @param tail the text after them
record EurekaDocument(String head, List<App> apps, String tail) {

    /// @param name null for an instance without its application
    /// @param kinds the action type of the instance at each index
    record App(@Nullable String name, List<RegisteredInstance> instances, IntFunction<Kind> kinds) {
        static App of(@Nullable String name, List<RegisteredInstance> instances) {
            return new App(name, instances, _ -> Kind.ADDED);
        }
    }

    int instanceCount() {
        return apps.stream().mapToInt(app -> app.instances.size()).sum();
    }

    /// `{"instance":…}`
    static EurekaDocument instance(EurekaFormat format, RegisteredInstance instance) {
        return single(format, "instance", App.of(null, List.of(instance)));
    }

    /// `{"application":…}`
    static EurekaDocument application(EurekaFormat format, ServiceInstancesView service) {
        return single(format, "application", App.of(service.service(), service.instances()));
    }

    private static EurekaDocument single(EurekaFormat format, String field, App app) {
        return format.isJson()
                ? new EurekaDocument("{\"" + field + "\":", List.of(app), "}")
                : new EurekaDocument("", List.of(app), "");
    }

    static EurekaDocument full(EurekaFormat format, RegistryView all) {
        RegistryView view = all.withoutNodeRecords();
        return applications(
                format,
                view,
                view.services().values().stream()
                        .map(service -> App.of(service.service(), service.instances()))
                        .toList());
    }

    static EurekaDocument delta(EurekaFormat format, RegistryView all) {
        RegistryView view = all.withoutNodeRecords();
        Map<String, List<Change>> byService = new TreeMap<>();
        for (Change change : view.recent()) {
            byService
                    .computeIfAbsent(change.instance().key().service(), _ -> new ArrayList<>())
                    .add(change);
        }
        List<App> apps = new ArrayList<>();
        byService.forEach(
                (name, changes) ->
                        apps.add(
                                new App(
                                        name,
                                        changes.stream().map(Change::instance).toList(),
                                        index -> changes.get(index).kind())));
        return applications(format, view, apps);
    }

    private static EurekaDocument applications(
            EurekaFormat format, RegistryView view, List<App> apps) {
        return applications(
                format, Math.max(1, view.sequence()), AppsHash.of(view.statusCounts()), apps);
    }

    /// `{"applications":…}`. Decoders expect the version and hash before the list, except in the
    /// compact format, where Netflix's server writes them last.
    static EurekaDocument applications(
            EurekaFormat format, long version, String hash, List<App> apps) {
        if (!format.isJson()) {
            return new EurekaDocument(
                    "<applications>\n  <versions__delta>"
                            + version
                            + "</versions__delta>\n  <apps__hashcode>"
                            + hash
                            + "</apps__hashcode>\n",
                    apps,
                    "</applications>\n");
        }
        String header =
                "\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hash + "\"";
        return format.isCompact()
                ? new EurekaDocument(
                        "{\"applications\":{\"application\":[", apps, "]," + header + "}}")
                : new EurekaDocument(
                        "{\"applications\":{" + header + ",\"application\":[", apps, "]}}");
    }
}
