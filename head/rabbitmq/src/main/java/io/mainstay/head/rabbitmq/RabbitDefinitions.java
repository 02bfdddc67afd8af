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

/// Definitions in RabbitMQ's form, for who does not come through RabbitMQ's port. Who may do that is the caller's business.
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

    /// Hashes of passwords are in it.
    @Override
    public Map<String, @Nullable Object> export() {
        return DefinitionsExport.exportAll(services);
    }

    /// See the page on RabbitMQ's management API.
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
