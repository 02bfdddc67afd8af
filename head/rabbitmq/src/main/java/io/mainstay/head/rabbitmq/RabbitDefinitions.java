package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.UserTags;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Exports and imports definitions in RabbitMQ's format for callers outside the management port.
/// The caller is responsible for authorization.
final class RabbitDefinitions implements BrokerDefinitions {

    private final ManagementServices services;

    private RabbitDefinitions(ManagementServices services) {
        this.services = services;
    }

    static RabbitDefinitions of(
            RabbitHeadConfig config, Messaging messaging, AccessControl access, Clock clock) {
        MessagingTotals totals = new MessagingTotals(messaging, clock);
        return new RabbitDefinitions(
                new ManagementServices(
                        config,
                        messaging,
                        access,
                        () -> "",
                        clock,
                        totals,
                        new CounterRateTracker(clock),
                        RabbitMetrics.of(config, messaging, totals, clock)));
    }

    /// The result includes password hashes.
    @Override
    public Map<String, @Nullable Object> export() {
        return DefinitionsExport.exportAll(services);
    }

    /// See the documentation of the RabbitMQ management API.
    @Override
    public CompletableFuture<ImportResult> load(byte[] json, String user, Executor loop) {
        try {
            return DefinitionsImport.run(
                            services,
                            new ManagementUser(user, List.of(UserTags.ADMINISTRATOR)),
                            loop,
                            RabbitJsonBody.parse(json),
                            null)
                    .thenApply(
                            result -> {
                                result.log();
                                return new ImportResult(
                                        result.items(), result.notes(), result.failures(), "");
                            });
        } catch (ManagementApiException e) {
            return CompletableFuture.completedFuture(
                    new ImportResult(0, List.of(), List.of(), e.reason()));
        }
    }
}
