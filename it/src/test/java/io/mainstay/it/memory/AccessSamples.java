package io.mainstay.it.memory;

import static io.mainstay.it.memory.StoreSamples.fill;
import static io.mainstay.it.memory.StoreSamples.text;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.command.AclCommand;
import io.mainstay.topics.command.QuotaCommand;
import io.mainstay.topics.state.AclsMachine;
import io.mainstay.topics.state.QuotasMachine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The part of [StoreSamples] for users, ACLs, quotas, permissions and policies.
final class AccessSamples {
    private static final int COUNT = 5_000;
    private static final int USERS = AccessLimits.MAX_USERS;

    private AccessSamples() {}

    static Map<String, Supplier<LongSupplier>> all() {
        Map<String, Supplier<LongSupplier>> all = new LinkedHashMap<>();
        all.put("users", () -> users(0));
        all.put("users with tokens", () -> users(5));
        for (String pattern : List.of(".*", "^(orders|billing)\\.[a-z]+\\.".repeat(8))) {
            FieldTable limit = new FieldTable(Map.of("max-length", 9));
            all.put(
                    "permissions, patterns of " + pattern.length(),
                    () ->
                            definitions(
                                    i ->
                                            new PutPermission(
                                                    "user" + i, "/", pattern, pattern, pattern)));
            all.put(
                    "policies, patterns of " + pattern.length(),
                    () ->
                            definitions(
                                    i ->
                                            new PutPolicy(
                                                    "/",
                                                    "p" + i,
                                                    pattern,
                                                    "all",
                                                    0,
                                                    limit,
                                                    i % 2 == 0)));
        }
        for (int chars : new int[] {8, 500}) {
            all.put("ACLs, names of " + chars, () -> acls(chars));
            all.put("quotas, names of " + chars, () -> quotas(chars));
        }
        return all;
    }

    private static LongSupplier users(int tokens) {
        var machine = new AccessMachine();
        fill(
                machine,
                AccessCommand.LEVEL,
                USERS,
                i ->
                        AccessCommand.CODEC.encode(
                                new AccessCommand.PutUser("user" + i, Role.ADMIN, text(i, 100))));
        fill(
                machine,
                AccessCommand.LEVEL,
                USERS * tokens,
                i ->
                        AccessCommand.CODEC.encode(
                                new AccessCommand.PutToken(
                                        "user" + i % USERS, "t" + i, text(i, 43))));
        return machine::heapBytes;
    }

    private static LongSupplier definitions(IntFunction<TopologyChange> changes) {
        var machine = new TopologyMachine(() -> new SlotMap(1));
        StoreMemory memory = MemoryTree.ofJvm(0).store(StoreKind.QUEUES);
        machine.chargeTo(memory);
        fill(
                machine,
                FormatLevel.NEWEST,
                1,
                _ -> TopologyCommand.CODEC.encode(new TopologyCommand.Boot(1)));
        fill(
                machine,
                FormatLevel.NEWEST,
                1_000,
                i ->
                        TopologyCommand.CODEC.encode(
                                new TopologyCommand.ApplyChange(1, changes.apply(i))));
        return memory::usedBytes;
    }

    private static LongSupplier acls(int chars) {
        List<KafkaAcl> acls =
                IntStream.range(0, COUNT)
                        .mapToObj(
                                i ->
                                        new KafkaAcl(
                                                KafkaAcl.TOPIC,
                                                KafkaAcl.LITERAL,
                                                text(i, chars),
                                                "User:" + text(i, chars),
                                                KafkaAcl.ANY,
                                                KafkaAcl.READ,
                                                KafkaAcl.ALLOW))
                        .toList();
        var machine =
                fill(
                        new AclsMachine(),
                        AclCommand.LEVEL,
                        1,
                        _ -> AclCommand.CODEC.encode(AclCommand.change(acls, List.of(), false)));
        return () -> machine.heapBytes().total();
    }

    private static LongSupplier quotas(int chars) {
        List<QuotaStore.Change> changes =
                IntStream.range(0, COUNT)
                        .mapToObj(
                                i ->
                                        new QuotaStore.Change(
                                                new QuotaEntity(text(i, chars), text(i, chars)),
                                                QuotaKind.PRODUCED,
                                                1e6))
                        .toList();
        return fill(
                        new QuotasMachine(),
                        QuotaCommand.LEVEL,
                        1,
                        _ -> QuotaCommand.CODEC.encode(new QuotaCommand(changes)))
                ::heapBytes;
    }
}
