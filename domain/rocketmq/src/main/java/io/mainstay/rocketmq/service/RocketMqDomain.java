package io.mainstay.rocketmq.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.setting.Setting;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSettings;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Starts the [Broker] on top of the topics domain.
public final class RocketMqDomain implements Domain {
    private final DomainContext context;
    private @Nullable Broker broker;

    private RocketMqDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return BrokerSettings.ALL;
            }

            @Override
            public Domain open(DomainContext context) {
                return new RocketMqDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        broker =
                new Broker(
                        context.services(),
                        context.platform(),
                        context.settings(),
                        () -> context.placement().placement().level() >= FormatLevel.V0_3);
        context.services().register(Broker.class, broker);
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        if (broker != null) {
            broker.registerMetrics(meters);
        }
    }

    @Override
    public void close() {
        if (broker != null) {
            broker.close();
        }
    }
}
