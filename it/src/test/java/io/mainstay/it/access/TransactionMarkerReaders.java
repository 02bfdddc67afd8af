package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.mainstay.it.access.MarkerReaders.Reader;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.testkit.Conditions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The ways to read transactions on the listeners of dtm and Seata.
///
/// @param gids those that [MarkerPlanter] has stored
record TransactionMarkerReaders(SecuredNode node, List<String> gids) {

    /// Its messages are built from unknown fields.
    private static final MethodDescriptor<Empty, Empty> PREPARE_WORKFLOW =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(Empty.getDefaultInstance()),
                            ProtoUtils.marshaller(Empty.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("dtmgimp.Dtm/PrepareWorkflow")
                    .build();

    private static final String CHECK_TARGET = "lb://absent/resume";

    List<Reader> all() {
        List<String> requests = new ArrayList<>(List.of("all", "scanKV", "queryKV"));
        List<Reader> all = new ArrayList<>();
        for (String gid : gids) {
            requests.add("query?gid=" + gid);
            requests.add("all?gid=" + gid);
            all.add(new Reader("dtm-grpc", "resume " + gid, user -> resumeWorkflow(user, gid)));
        }
        for (String request : requests) {
            all.add(
                    new Reader(
                            "dtm",
                            request,
                            user ->
                                    node.http(user, "dtm", "GET", "/api/dtmsvr/" + request, "")
                                            .body()));
        }
        all.add(new Reader("seata", "phase two", this::receivePhaseTwo));
        return all;
    }

    /// The only gRPC method that returns stored data.
    private String resumeWorkflow(String user, String gid) throws Exception {
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        Map.of(1, gid, 2, "workflow", 4, "{\"name\":\"a\"}", 6, CHECK_TARGET)
                .forEach(
                        (number, text) ->
                                fields.addField(
                                        number,
                                        UnknownFieldSet.Field.newBuilder()
                                                .addLengthDelimited(ByteString.copyFromUtf8(text))
                                                .build()));
        Empty request = Empty.newBuilder().setUnknownFields(fields.build()).build();
        StringBuilder response = new StringBuilder();
        node.grpc(
                "dtm-grpc",
                user,
                channel ->
                        response.append(
                                ClientCalls.blockingUnaryCall(
                                                channel,
                                                PREPARE_WORKFLOW,
                                                CallOptions.DEFAULT,
                                                request)
                                        .toByteString()
                                        .toString(ISO_8859_1)));
        return response.toString();
    }

    /// Poses as the resource manager of a branch whose own has disconnected.
    private String receivePhaseTwo(String user) throws Exception {
        String resource = "for-" + user;
        try (SeataWireClient poser = new SeataWireClient(node.port("seata"))) {
            if (!poser.registerRm("marked", resource, "ak=" + node.newToken(user))) {
                return "";
            }
            String xid = commitBranch(resource);
            StringBuilder received = new StringBuilder();
            Conditions.await(
                    "the commit of the branch, or its failure",
                    DEADLINE,
                    () ->
                            received.append(new String(poser.readAvailable(), ISO_8859_1))
                                                    .indexOf(Marker.SEATA_BRANCH.toString())
                                            >= 0
                                    || node.api(ROOT, "GET /transactions/" + xid, "", 200)
                                            .contains("no connected"));
            return received.toString();
        }
    }

    private String commitBranch(String resource) throws Exception {
        String token = node.newToken(ROOT);
        String xid;
        try (SeataWireClient owner = new SeataWireClient(node.port("seata"))) {
            owner.registerRm("marked", resource, "ak=" + token);
            xid = owner.begin();
            owner.addBranch(xid, SeataWireClient.TCC, resource, Marker.SEATA_BRANCH.toString());
        }
        try (SeataWireClient manager = new SeataWireClient(node.port("seata"))) {
            manager.registerTm("marked", token);
            manager.decide(SeataWireClient.COMMIT, xid);
            Conditions.await(
                    "the decision",
                    DEADLINE,
                    () ->
                            !node.api(ROOT, "GET /transactions/" + xid, "", 200)
                                    .contains("\"prepared\""));
        }
        return xid;
    }
}
