package io.mainstay.server.golden;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.shard.WriteReply;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Registry commands that lead to a persistent instance with overrides, and to service settings.
final class RegistryExamples {

    private static final InstanceKey KEY = new InstanceKey("default", "DB", "db-1");

    static final List<RegistryCommand> COMMANDS =
            List.of(
                    new RegistryCommand.Register(
                            new InstanceRegistration(
                                    KEY,
                                    "nacos",
                                    "db",
                                    "192.0.2.1",
                                    new RegisteredInstance.Endpoint(3306, true),
                                    new RegisteredInstance.Endpoint(0, false),
                                    "db",
                                    "db",
                                    "",
                                    100,
                                    new TreeMap<>(),
                                    new TreeMap<>(Map.of("role", "replica")),
                                    new TreeMap<>(),
                                    ServiceInstanceStatus.UP,
                                    null,
                                    LeaseTerms.PERSISTENT,
                                    0)),
                    new RegistryCommand.Amend(
                            KEY,
                            1,
                            ServiceInstanceStatus.DOWN,
                            new InstanceOverrides(
                                    13,
                                    "0.125",
                                    ServiceInstanceStatus.OUT_OF_SERVICE,
                                    new TreeMap<>(Map.of("role", "primary", "rack", "7")))),
                    new RegistryCommand.PutSettings(
                            "default", "DB", new TreeMap<>(Map.of("k", "v"))),
                    new RegistryCommand.RetainOverrides(
                            new InstanceKey("default", "DB", "db-2"),
                            InstanceOverrides.NONE.withStatus(ServiceInstanceStatus.OUT_OF_SERVICE),
                            Integer.MAX_VALUE),
                    new RegistryCommand.CancelAsOf(
                            new InstanceKey("default", "DB", "db-3"),
                            "client",
                            7,
                            Integer.MAX_VALUE),
                    new RegistryCommand.FreezeSlots(1, Set.of(3, 7)));

    static final GoldenFormat<WriteReply> REPLY =
            GoldenFormat.generic(
                    "peer/registry-reply",
                    WriteReply.class,
                    WriteReply.CODEC::encode,
                    WriteReply.CODEC::decode);

    private RegistryExamples() {}
}
