package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.head.nacos.transport.NacosGrpcCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Handles the naming requests of 2.x and 3.x clients.
record NamingGrpcHandler(
        NamingClients clients,
        NacosServiceCatalog catalog,
        InstanceListCache lists,
        UnconnectedInstances unconnected) {

    private static final String REGISTER = "registerInstance";
    private static final String DEREGISTER = "deregisterInstance";
    private static final String BATCH_REGISTER = "batchRegisterInstance";

    void addTo(NacosRoutes routes) {
        add(routes, "InstanceRequest", "InstanceResponse", this::changeEphemeral);
        add(routes, "BatchInstanceRequest", "BatchInstanceResponse", this::registerBatch);
        add(routes, "PersistentInstanceRequest", "InstanceResponse", this::changePersistent);
        add(routes, "SubscribeServiceRequest", "SubscribeServiceResponse", this::subscribe);
        add(routes, "ServiceQueryRequest", "QueryServiceResponse", this::query);
        add(
                routes,
                "ServiceListRequest",
                "ServiceListResponse",
                call -> catalog.listNames(call, "serviceNames", call::respond));
    }

    /// Tracks every caller, so that one that only reads also leaves an isolated node.
    private void add(
            NacosRoutes routes, String request, String response, Consumer<NacosGrpcCall> handler) {
        routes.grpc(
                request,
                response,
                call -> {
                    clients.of(call);
                    handler.accept(call);
                });
    }

    private void changeEphemeral(NacosGrpcCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosFields instance = call.fields().object("instance");
        switch (call.fields().string("type")) {
            case REGISTER -> replace(call, service, List.of(instance));
            case DEREGISTER -> {
                InstanceKey named =
                        new NacosInstanceAddress(
                                        instance.string("ip"),
                                        instance.integer("port", 0),
                                        NacosInstanceAddress.parseCluster(instance))
                                .keyIn(service);
                clients.of(call)
                        .instances()
                        .whenKnown(
                                call,
                                service,
                                List.of(ReadScope.of(named)),
                                () ->
                                        clients.of(call)
                                                .instances()
                                                .deregister(
                                                        call, service, named, () -> confirm(call)));
            }
            default -> throw unknownType(call);
        }
    }

    private void registerBatch(NacosGrpcCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        if (!call.fields().string("type").equals(BATCH_REGISTER)) {
            throw unknownType(call);
        }
        replace(call, service, call.fields().objects("instances"));
    }

    private void replace(
            NacosGrpcCall call, NacosServiceName service, List<NacosFields> requested) {
        ConnectionInstances instances = clients.of(call).instances();
        List<InstanceRegistration> registrations = new ArrayList<>();
        for (NacosFields json : requested) {
            NacosInstance instance = NacosInstance.parseJson(json);
            if (!instance.ephemeral()) {
                throw NacosException.invalid(
                        "Field 'ephemeral' is false; use PersistentInstanceRequest or HTTP for a persistent instance.");
            }
            registrations.add(instances.toRegistration(service, instance));
        }
        instances.whenKnown(
                call,
                service,
                registrations.stream().map(each -> ReadScope.of(each.key())).toList(),
                () -> {
                    registrations.forEach(catalog::requireSameKind);
                    instances.replace(call, service, registrations, () -> confirm(call));
                });
    }

    private void changePersistent(NacosGrpcCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosInstance instance = NacosInstance.parseJson(call.fields().object("instance"));
        switch (call.fields().string("type")) {
            case REGISTER ->
                    unconnected.register(
                            call,
                            service,
                            instance,
                            LeaseTerms.PERSISTENT,
                            new ClientOrigin(call.connection().remoteIp()),
                            () -> confirm(call));
            case DEREGISTER ->
                    unconnected.deregister(
                            call, service, instance.address(), true, () -> confirm(call));
            default -> throw unknownType(call);
        }
    }

    private static NacosException unknownType(NacosGrpcCall call) {
        return NacosException.invalid("Unsupported request type " + call.fields().string("type"));
    }

    private static void confirm(NacosGrpcCall call) {
        call.respond(json -> json.writeStringProperty("type", call.fields().string("type")));
    }

    private void subscribe(NacosGrpcCall call) {
        InstanceQuery query =
                new InstanceQuery(
                        NamingCalls.service(call, Action.READ),
                        call.fields().string("clusters"),
                        false);
        boolean isSubscribing = call.fields().bool("subscribe", false);
        catalog.whenCurrent(
                call,
                query.service(),
                () -> {
                    EncodedInstanceList list = lists.current(query);
                    if (isSubscribing) {
                        clients.of(call).subscribe(query, list.requireSendable());
                    } else {
                        clients.of(call).unsubscribe(query);
                    }
                    call.respond(
                            json -> {
                                json.writeStringProperty("message", "success");
                                if (!list.isTooLarge()) {
                                    list.writeGrpc(json);
                                }
                            });
                });
    }

    private void query(NacosGrpcCall call) {
        InstanceQuery query =
                new InstanceQuery(
                        NamingCalls.service(call, Action.READ),
                        call.fields().string("cluster"),
                        call.fields().bool("healthyOnly", false));
        lists.read(call, query, list -> call.respond(list.queryResponse()));
    }
}
