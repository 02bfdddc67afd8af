package io.mainstay.messaging.mqtt.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.api.PayloadPreview;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.messaging.mqtt.state.MqttMachine.ListRequest;
import io.mainstay.messaging.mqtt.state.RetainedStore;

import java.util.List;
import java.util.function.Consumer;

/// Implements [MqttAdmin] with queries and commands of the MQTT state machine.
public record MqttAdminService(ReplicatedService<MqttMachine, BatchReply> service)
        implements MqttAdmin {
    static final Query<MqttMachine, ListRequest, List<SessionSummary>> SESSIONS =
            new Query<>(
                    MachineId.MQTT,
                    4,
                    FieldCodec.of(ListRequest.class),
                    FieldCodec.of(SessionSummary.class).list(),
                    MqttMachine::listSessions);

    static final Query<MqttMachine, ListRequest, List<RetainedSummary>> RETAINED =
            new Query<>(
                    MachineId.MQTT,
                    5,
                    FieldCodec.of(ListRequest.class),
                    FieldCodec.of(RetainedSummary.class).list(),
                    MqttMachine::listRetained);

    @Override
    public void listSessions(
            VhostView vhost, NameRange range, Consumer<Result<List<SessionSummary>>> done) {
        service.read(MqttStore.GROUP, SESSIONS, new ListRequest(idOf(vhost), range), done);
    }

    @Override
    public void listRetained(
            VhostView vhost, NameRange range, Consumer<Result<List<RetainedSummary>>> done) {
        service.read(MqttStore.GROUP, RETAINED, new ListRequest(idOf(vhost), range), done);
    }

    @Override
    public void readRetained(
            VhostView vhost, String topic, Consumer<Result<RetainedSummary>> done) {
        service.read(
                MqttStore.GROUP,
                MqttStore.RETAINED,
                new RetainedStore.PageRequest(idOf(vhost), topic, ""),
                result -> done.accept(result.flatMap(page -> findRetained(page, topic))));
    }

    private static Result<RetainedSummary> findRetained(RetainedStore.Page page, String topic) {
        for (MqttApplicationMessage message : page.messages()) {
            if (message.topic().equals(topic)) {
                return new Result.Applied<>(
                        new RetainedSummary(
                                topic,
                                message.qos(),
                                message.expiresMs(),
                                new PayloadPreview(message.payload().length, message.payload())));
            }
        }
        return new Result.Rejected<>(
                Result.Kind.NOT_FOUND, "retained message '" + topic + "' not found");
    }

    @Override
    public void deleteSession(VhostView vhost, String clientId, Consumer<Result<Boolean>> done) {
        delete(new MqttCommand.DeleteSession(idOf(vhost), clientId), done);
    }

    @Override
    public void deleteRetained(VhostView vhost, String topic, Consumer<Result<Boolean>> done) {
        delete(new MqttCommand.DeleteRetained(idOf(vhost), topic), done);
    }

    private void delete(MqttCommand command, Consumer<Result<Boolean>> done) {
        service.write(
                MqttStore.GROUP,
                MqttStore.encode(command),
                result -> done.accept(result.map(reply -> reply.results().getFirst().isOk())));
    }

    private static VhostId idOf(VhostView vhost) {
        return new VhostId(vhost.name(), vhost.incarnation());
    }
}
