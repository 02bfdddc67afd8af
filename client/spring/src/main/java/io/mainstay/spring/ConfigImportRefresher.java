package io.mainstay.spring;

import io.mainstay.spring.ConfigImportLoader.ImportedValues;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Refreshes an application when an imported document changes, and closes its sessions with it. Spring
/// Boot creates one for each application.
final class ConfigImportRefresher implements ApplicationListener<ApplicationEvent>, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigImportRefresher.class);

    private volatile @Nullable ConfigurableApplicationContext context;
    private volatile boolean isRunning;

    /// The imported sources of the last load, by name. Written under this object's lock.
    private volatile Map<String, ImportedValues> loaded = Map.of();

    /// Runs before `@ConfigurationProperties` beans are rebound.
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        ConfigurableApplicationContext own = context;
        if (own == null) {
            if (event instanceof ApplicationPreparedEvent prepared) {
                context = prepared.getApplicationContext();
                ConfigurableEnvironment environment =
                        prepared.getApplicationContext().getEnvironment();
                onLoaded(environment.getPropertySources());
                checkTarget(environment);
            }
        } else if (event instanceof ApplicationStartedEvent started
                && started.getApplicationContext() == own) {
            isRunning = true;
            if (sessions().stream().anyMatch(ConfigImportSession::hasChanged)) {
                refresh();
            }
        } else if (event instanceof EnvironmentChangeEvent) {
            Set<String> removedKeys = onLoaded(own.getEnvironment().getPropertySources());
            if (!removedKeys.isEmpty()) {
                own.publishEvent(new EnvironmentChangeEvent(own, removedKeys));
            }
        } else if ((event instanceof ContextClosedEvent && event.getSource() == own)
                || (event instanceof ApplicationFailedEvent failed
                        && failed.getApplicationContext() == own)) {
            isRunning = false;
            context = null;
            replaceLoaded(Map.of());
        }
    }

    private Set<ConfigImportSession> sessions() {
        return loaded.values().stream().map(values -> values.session).collect(Collectors.toSet());
    }

    /// Removes the sources that a refresh did not load again, and returns their keys. Spring only adds and
    /// replaces sources, so a removed document would keep its effect.
    private synchronized Set<String> onLoaded(MutablePropertySources sources) {
        Map<String, ImportedValues> fresh = new HashMap<>();
        for (PropertySource<?> source : sources) {
            if (source.getSource() instanceof ImportedValues values
                    && loaded.get(source.getName()) != values) {
                fresh.put(source.getName(), values);
            }
        }
        Set<String> removedKeys = new HashSet<>();
        if (!fresh.isEmpty()) {
            loaded.forEach(
                    (name, values) -> {
                        if (!fresh.containsKey(name)) {
                            sources.remove(name);
                            removedKeys.addAll(values.keySet());
                        }
                    });
            replaceLoaded(fresh);
        }
        return removedKeys;
    }

    private synchronized void replaceLoaded(Map<String, ImportedValues> fresh) {
        Set<ConfigImportSession> unused = new HashSet<>(sessions());
        loaded = fresh;
        for (ConfigImportSession session : sessions()) {
            session.retain(this);
            unused.remove(session);
        }
        unused.forEach(session -> session.release(this));
    }

    /// Spring resolves the imports of `application.yml` before it reads `application-prod.yml`. Without
    /// this check, production could silently start with the documents of another namespace.
    private void checkTarget(ConfigurableEnvironment environment) {
        if (loaded.isEmpty()) {
            return;
        }
        Map<String, Object> effective = ConfigImportSession.targetOf(Binder.get(environment));
        List<PropertySource<?>> local =
                environment.getPropertySources().stream()
                        .filter(source -> !loaded.containsKey(source.getName()))
                        .toList();
        Map<String, Object> configured =
                ConfigImportSession.targetOf(
                        new Binder(
                                ConfigurationPropertySources.from(local),
                                new PropertySourcesPlaceholdersResolver(local)));
        for (ConfigImportSession session : sessions()) {
            session.target()
                    .forEach(
                            (key, used) -> {
                                if (!used.equals(configured.get(key))
                                        && !used.equals(effective.get(key))) {
                                    throw new IllegalStateException(
                                            "Documents were imported with %s=%s, but a later source sets it to %s. Set it in the file that has spring.config.import, or in the environment."
                                                    .formatted(key, used, configured.get(key)));
                                }
                            });
        }
    }

    void refresh() {
        ConfigurableApplicationContext own = context;
        if (own == null
                || !isRunning
                || !own.getEnvironment()
                        .getProperty("mainstay.config.refresh", Boolean.class, true)) {
            return;
        }
        try {
            own.getBeanProvider(ContextRefresher.class)
                    .ifAvailable(
                            refresher ->
                                    LOG.info(
                                            "Refreshed the configuration; changed keys: {}",
                                            refresher.refresh()));
        } catch (RuntimeException failed) {
            LOG.error(
                    "Cannot refresh the configuration; the next change of a document retries it",
                    failed);
        }
    }
}
