package io.mainstay.spring;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.DocumentName;
import io.mainstay.client.DocumentWatcher;

import org.springframework.boot.context.properties.bind.Binder;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeoutException;

/// The connection that all imports with the same settings share. A refresh reads from its memory, so
/// it needs no node.
///
/// Sessions are static because Spring creates new loaders for every refresh, and its bootstrap context
/// has different types in Boot 3 and 4. Thread-safe.
final class ConfigImportSession {
    /// Guarded by itself.
    private static final Map<List<?>, ConfigImportSession> OPEN = new HashMap<>();

    private final List<?> key;
    private final Map<String, Object> target;
    private final DocumentWatcher watcher;
    private final Duration timeout;
    private final Set<ConfigImportRefresher> users = new CopyOnWriteArraySet<>();

    /// Whether the last read timed out. Further optional imports then do not wait.
    private volatile boolean isUnreachable;

    private volatile boolean hasChanged;

    private ConfigImportSession(
            List<?> key,
            Map<String, Object> target,
            ClientOptions options,
            MainstayConfigProperties config) {
        this.key = key;
        this.target = target;
        this.timeout = config.getTimeout();
        this.watcher = DocumentWatcher.connect(options, config.getLabels(), this::onChange);
    }

    static ConfigImportSession open(Binder binder) {
        MainstayConfigProperties config =
                binder.bindOrCreate("mainstay.config", MainstayConfigProperties.class);
        ClientOptions options =
                binder.bindOrCreate("mainstay.client", MainstayClientProperties.class)
                        .options()
                        .description(applicationName(binder))
                        .build();
        Map<String, Object> target = targetOf(binder);
        List<?> key =
                Arrays.asList(
                        target, options.credentials().header(), options.tls(), config.getTimeout());
        synchronized (OPEN) {
            return OPEN.computeIfAbsent(
                    key, absent -> new ConfigImportSession(key, target, options, config));
        }
    }

    static String applicationName(Binder binder) {
        return binder.bind("spring.application.name", String.class).orElse("application");
    }

    /// Returns the settings that decide which documents are read, by property name.
    static Map<String, Object> targetOf(Binder binder) {
        MainstayClientProperties client =
                binder.bindOrCreate("mainstay.client", MainstayClientProperties.class);
        return Map.of(
                "spring.application.name",
                applicationName(binder),
                "mainstay.client.addresses",
                client.getAddresses(),
                "mainstay.client.namespace",
                client.getNamespace(),
                "mainstay.client.username",
                String.valueOf(client.getUsername()),
                "mainstay.config.labels",
                binder.bindOrCreate("mainstay.config", MainstayConfigProperties.class).getLabels());
    }

    Map<String, Object> target() {
        return target;
    }

    Map<DocumentName, String> read(List<DocumentName> names, boolean isOptional)
            throws TimeoutException {
        try {
            return watcher.read(names, isOptional && isUnreachable ? Duration.ZERO : timeout)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof TimeoutException timedOut) {
                isUnreachable = true;
                throw timedOut;
            }
            throw new IllegalStateException(
                    "Cannot import configuration: " + failed.getMessage(), failed.getCause());
        }
    }

    private void onChange() {
        isUnreachable = false;
        hasChanged = true;
        users.forEach(ConfigImportRefresher::refresh);
    }

    /// Whether a document has changed since it was first read.
    boolean hasChanged() {
        return hasChanged;
    }

    void retain(ConfigImportRefresher user) {
        users.add(user);
    }

    /// Closes the session if it has no other user.
    void release(ConfigImportRefresher user) {
        synchronized (OPEN) {
            users.remove(user);
            if (users.isEmpty() && OPEN.remove(key, this)) {
                watcher.close();
            }
        }
    }
}
