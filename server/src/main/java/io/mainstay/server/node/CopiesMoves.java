package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// Copies of queues that go from one node to another because people ask for it. See [io.mainstay.head.base.ClusterStatus] for the answers.
final class CopiesMoves {

    private final ClusterManager cluster;
    private final Pictures pictures;

    CopiesMoves(ClusterManager cluster, Pictures pictures) {
        this.cluster = cluster;
        this.pictures = pictures;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    CompletionStage<Map<String, Object>> plan(String from, String to) {
        return pictures.take().thenApply(now -> fields(now, plan(now, from, to)));
    }

    private CopiesPlan plan(ClusterPicture now, String from, String to) {
        if (from.isEmpty() != to.isEmpty()) {
            throw new IllegalStateException(
                    "Say both which node gives its copies and which one takes them, or neither.");
        }
        return from.isEmpty()
                ? CopiesPlan.best(now, members())
                : CopiesPlan.of(
                        now,
                        members(),
                        ClusterFigures.number(now.names(), from),
                        ClusterFigures.number(now.names(), to));
    }

    private Map<String, Object> fields(ClusterPicture now, CopiesPlan plan) {
        List<Object> moves = new ArrayList<>();
        for (CopiesPlan.Move move : plan.moves()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("from", move.from());
            fields.put("fromName", now.name(move.from()));
            fields.put("to", move.to());
            fields.put("toName", now.name(move.to()));
            fields.put("why", move.why());
            fields.put("steps", move.steps(now));
            moves.add(fields);
        }
        List<Object> nodes = new ArrayList<>();
        for (int node : now.reports().keySet()) {
            Room room = now.room(node);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("node", node);
            fields.put("name", now.names().getOrDefault(node, ""));
            fields.put("copies", now.hasQueues(node));
            fields.put("freeBytes", room.freeBytes());
            fields.put("journalBytes", room.journalBytes());
            fields.put("busyPercent", room.busyPercent());
            nodes.add(fields);
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("objection", plan.objection());
        fields.put("moves", moves);
        fields.put("nodes", nodes);
        return fields;
    }

    CompletionStage<Map<String, Object>> move(String from, String to) {
        return pictures.take()
                .thenCompose(
                        now -> {
                            CopiesPlan plan = plan(now, from, to);
                            if (!plan.objection().isEmpty() || plan.moves().isEmpty()) {
                                throw new IllegalStateException(
                                        plan.moves().isEmpty() && plan.objection().isEmpty()
                                                ? "The copies lie well where they are."
                                                : plan.objection());
                            }
                            CopiesPlan.Move move = plan.moves().getFirst();
                            // In this order: if the second fails another node takes them.
                            return cluster.setReplicaPreference(move.from(), ClusterMember.ReplicaPreference.ELSEWHERE)
                                    .thenCompose(
                                            giving ->
                                                    cluster.setReplicaPreference(move.to(), ClusterMember.ReplicaPreference.WANTED))
                                    .thenApply(taking -> fields(now, plan));
                        });
    }

    /// The copies stay where they are, and who began to take them gives them up.
    CompletionStage<Map<String, Object>> keep(String from) {
        return pictures.take()
                .thenCompose(
                        now -> {
                            int number = ClusterFigures.number(now.names(), from);
                            MovingCopies moving = MovingCopies.of(now, members());
                            if (moving == null || moving.from() != number) {
                                throw new IllegalStateException(
                                        "No copies are on their way from %s."
                                                .formatted(now.name(number)));
                            }
                            if (moving.isOver()) {
                                throw new IllegalStateException(
                                        "It is too late: the other nodes have everything. Copies"
                                                + " can move back when this is over.");
                            }
                            CompletionStage<ClusterMember> stays =
                                    cluster.setReplicaPreference(number, ClusterMember.ReplicaPreference.AS_USUAL);
                            return (moving.to() == 0
                                            ? stays
                                            : stays.thenCompose(
                                                    done ->
                                                            cluster.setReplicaPreference(
                                                                    moving.to(),
                                                                    ClusterMember.ReplicaPreference.ELSEWHERE)))
                                    .thenApply(after -> Map.of("node", number));
                        });
    }
}
