package io.mainstay.server.golden;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.command.SigningKeyCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.access.state.SigningKeyMachine;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.state.GatewayMachine;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.cluster.MemberCommand;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementCommand;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.KeyspaceGroupMachine;
import io.mainstay.kernel.placement.KeyspaceGroupSeed;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.kernel.table.TableCommand;
import io.mainstay.kernel.table.TablesMachine;
import io.mainstay.kernel.tier.OwnerId;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.kernel.tier.TierCommand;
import io.mainstay.kernel.tier.TierMachine;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.PlacementUpdate;
import io.mainstay.keyspace.service.KeyspaceInternals;
import io.mainstay.keyspace.state.KeyDirectoryMachine;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.state.KvMachine;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.ShardMapCommand;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ShardMapMachine;
import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.topics.command.AclCommand;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.GroupSettingCommand;
import io.mainstay.topics.command.PartitionCommand;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.command.QueueLockCommand;
import io.mainstay.topics.command.QuotaCommand;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.state.AclsMachine;
import io.mainstay.topics.state.ConsumerGroupsMachine;
import io.mainstay.topics.state.GroupSettingsMachine;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.state.QueueLocksMachine;
import io.mainstay.topics.state.QuotasMachine;
import io.mainstay.topics.state.SharesMachine;
import io.mainstay.topics.state.TopicsMachine;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.state.ScheduledJobMachine;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.topic.command.MessageTopicCommand;
import io.mainstay.transactions.topic.state.MessageTopicMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import java.util.List;
import java.util.Set;

/// Every state machine, with the encoder and the format level that its service proposes with.
final class MachineCatalog {

    static final List<GoldenMachine<?>> ALL =
            List.of(
                    GoldenMachine.of(
                            () -> new PlacementMachine(Placement.initial(2, 2)),
                            PlacementCommand.class,
                            PlacementCommand::encode,
                            _ -> PlacementCommand.LEVEL),
                    GoldenMachine.of(MembersMachine::new, MemberCommand.class),
                    GoldenMachine.of(() -> new DataGroupsMachine(() -> 2), DataGroupCommand.class)
                            .withExamples(
                                    List.of(
                                            new DataGroupCommand.Adopt(1, 0, List.of(1, 2, 3), 2),
                                            new DataGroupCommand.Assign(1, 1, List.of(1, 2, 4), 4),
                                            new DataGroupCommand.Create(3, 1, List.of(4), 4),
                                            new DataGroupCommand.CreateInPool(
                                                    new NodePool(NodeRole.TOPICS, "team"),
                                                    new DataGroupCommand.Create(
                                                            4, 1, List.of(4), 4)))),
                    GoldenMachine.of(TierMachine::new, TierCommand.class)
                            .withExamples(
                                    List.of(
                                            new TierCommand.Reserve("c/1"),
                                            new TierCommand.Reserve("c/2"),
                                            new TierCommand.Add(
                                                    new OwnerId(5, 7),
                                                    new RemoteSegment(
                                                            "c/2", 10, 90, 2, 100, -3, 1_000)),
                                            new TierCommand.Evict(new OwnerId(5, 7), 90))),
                    GoldenMachine.of(AccessMachine::new, AccessCommand.class, AccessCommand.CODEC)
                            .withExamples(
                                    List.of(
                                            new AccessCommand.PutNetworkRules(
                                                    List.of(
                                                            new NetworkRule(
                                                                    ClientProtocol.ZOOKEEPER,
                                                                    "10.1.0.0/16",
                                                                    Role.SERVICE,
                                                                    "default"))),
                                            new AccessCommand.PutUser("root", Role.ADMIN, "hash"),
                                            new AccessCommand.PutAccessKey(
                                                    "orders", "root", "secret-key"))),
                    GoldenMachine.of(() -> new RegistryMachine(_ -> {}), RegistryCommand.class)
                            .withExamples(RegistryExamples.COMMANDS),
                    GoldenMachine.of(() -> new ShardMapMachine(() -> {}), ShardMapCommand.class)
                            .withExamples(
                                    List.of(
                                            new ShardMapCommand.Begin(
                                                    0,
                                                    new ShardMapCommand.SlotMove(
                                                            1, 10_001, 41_009, Set.of(3, 7)),
                                                    true))),
                    GoldenMachine.of(
                            () -> new TopologyMachine(() -> new SlotMap(2)), TopologyCommand.class),
                    GoldenMachine.of(
                                    QueueMachine::new,
                                    QueueCommand.class,
                                    PayloadCommands::encode,
                                    QueueCommandCodec::version)
                            .withExamples(QueueExamples.ALL),
                    GoldenMachine.of(
                                    () -> new CoordinationMachine((_, _) -> {}),
                                    CoordinationCommand.class)
                            .withExamples(
                                    List.of(
                                            new CoordinationCommand.InNamespace(
                                                    new CoordinationCommand.OpenSession(
                                                            4_000, new byte[] {1}),
                                                    "team",
                                                    Long.MAX_VALUE),
                                            new CoordinationCommand.InNamespace(
                                                    new CoordinationCommand.AddToCounter(
                                                            "visits", 3),
                                                    "team",
                                                    10))),
                    GoldenMachine.of(GatewayMachine::new, GatewayCommand.class),
                    GoldenMachine.of(DocumentMachine::new, DocumentCommand.class)
                            .withExamples(DocumentExamples.ALL),
                    GoldenMachine.of(KvMachine::new, KvCommand.class).withExamples(KvExamples.ALL),
                    GoldenMachine.of(
                                    () ->
                                            new TransactionMachine(
                                                    new GlobalTransactionView(), _ -> {}),
                                    GlobalTransactionCommand.class)
                            .withExamples(
                                    List.of(
                                            new GlobalTransactionCommand.Prepare(
                                                    new TransactionDraft(
                                                            "saga",
                                                            TransactionMode.STATE_MACHINE,
                                                            TransactionPolicy.DEFAULT,
                                                            "",
                                                            "",
                                                            "",
                                                            List.of())),
                                            new GlobalTransactionCommand.Operate(
                                                    "saga",
                                                    new GlobalTransactionCoordinator
                                                            .OperatorRequest(
                                                            GlobalTransactionCoordinator
                                                                    .OperatorAction.STOP,
                                                            "",
                                                            "op",
                                                            "obsolete")),
                                            new GlobalTransactionCommand.Archive(0, 1),
                                            QueueExamples.BRANCH,
                                            new GlobalTransactionCommand.BeginHandoff(
                                                    2, 1, -7, 8))),
                    GoldenMachine.of(PopMachine::new, PopCommand.class)
                            .withExamples(
                                    List.of(
                                            new PopCommand.Seek(
                                                    new CursorKey(1, "billing"), 0, 7, 10),
                                            new PopCommand.Take(
                                                    new CursorKey(1, "billing"),
                                                    1_700_000_000_100L << 10,
                                                    0,
                                                    13,
                                                    false,
                                                    500,
                                                    new ClockReading(
                                                            1_700_000_000_150L, 1_700_000_000_250L),
                                                    List.of(10L),
                                                    List.of(new PopCommand.Parked(12, 3, 9)),
                                                    List.of()))),
                    GoldenMachine.of(RowLockMachine::new, RowLockCommand.class),
                    GoldenMachine.of(ScheduledJobMachine::new, ScheduledJobCommand.class),
                    GoldenMachine.of(MessageTopicMachine::new, MessageTopicCommand.class),
                    GoldenMachine.of(DiscrepancyMachine::new, DiscrepancyCommand.class),
                    GoldenMachine.of(
                            () -> new TopicsMachine(() -> new SlotMap(2)),
                            TopicMetadataCommand.class),
                    GoldenMachine.of(
                                    () -> new PartitionsMachine(BlockStore.NONE),
                                    PartitionCommand.class,
                                    PayloadCommands::encode,
                                    PartitionCommandCodec::level)
                            .withExamples(PayloadCommands.PARTITION_EXAMPLES),
                    GoldenMachine.of(
                            ConsumerGroupsMachine::new,
                            ConsumerGroupCommand.class,
                            ConsumerGroupCommand::encode,
                            ConsumerGroupCommand::level),
                    GoldenMachine.of(
                            ProducerTransactionsMachine::new, ProducerTransactionCommand.class),
                    GoldenMachine.of(AclsMachine::new, AclCommand.class),
                    GoldenMachine.of(QuotasMachine::new, QuotaCommand.class),
                    GoldenMachine.of(KeyspaceGroupMachine::new, KeyspaceGroupSeed.class),
                    GoldenMachine.of(() -> new KeyspaceMachine(1 << 20), KeyspaceCommand.class)
                            .withExamples(KeyspaceInternals.EXAMPLES),
                    GoldenMachine.of(KeyDirectoryMachine::new, PlacementUpdate.class)
                            .withExamples(
                                    List.of(
                                            new PlacementUpdate(
                                                    0,
                                                    NamespacePlacement.initial("shop", 40_001)
                                                            .withMove(
                                                                    new NamespacePlacement.Move(
                                                                            1,
                                                                            40_001,
                                                                            51_009,
                                                                            SlotSet.ALL))))),
                    GoldenMachine.of(TablesMachine::new, TableCommand.class),
                    GoldenMachine.of(LoginMachine::new, LoginCommand.class),
                    GoldenMachine.of(SigningKeyMachine::new, SigningKeyCommand.class),
                    GoldenMachine.of(SharesMachine::new, ShareCommand.class),
                    GoldenMachine.of(QueueLocksMachine::new, QueueLockCommand.class),
                    GoldenMachine.of(MqttMachine::new, MqttCommand.class)
                            .withExamples(MqttExamples.COMMANDS),
                    GoldenMachine.of(GroupSettingsMachine::new, GroupSettingCommand.class));

    private MachineCatalog() {}
}
