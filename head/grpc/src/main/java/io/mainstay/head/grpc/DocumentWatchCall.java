package io.mainstay.head.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Grpc;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.mainstay.access.api.Principal;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.v1.KnownDocument;
import io.mainstay.configuration.v1.WatchRequest;
import io.mainstay.configuration.v1.WatchResponse;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.rpc.UnaryCall;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// One call of `Documents/Watch`, which is held until a document changes. Confined to the
/// connection's event loop.
final class DocumentWatchCall {
    private static final String SERVICE = "mainstay.configuration.v1.Documents";
    private static final int MAX_DOCUMENTS = 500;
    private static final int MAX_LABELS = 32;
    private static final int MAX_WAIT_MS = 30_000;
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private record Shared(Documents documents, Authenticator authenticator, String clusterId) {}

    private final Shared shared;
    private final UnaryCall call;
    private final Principal principal;
    private final DocumentClient client;

    /// The MD5 of the client's version of each document.
    private final Map<DocumentKey, String> known = new LinkedHashMap<>();

    private Runnable stopWaiting = () -> {};
    private boolean isWoken;

    static ServerServiceDefinition service(
            Documents documents, Authenticator authenticator, String clusterId) {
        Shared shared = new Shared(documents, authenticator, clusterId);
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        UnaryCall.method(
                                SERVICE,
                                "Watch",
                                authenticator,
                                (call, principal, request) ->
                                        start(shared, call, principal, request)))
                .build();
    }

    private static void start(Shared shared, UnaryCall call, Principal principal, byte[] bytes) {
        WatchRequest request;
        try {
            request = WatchRequest.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            call.end(Status.INVALID_ARGUMENT.withDescription("The request is not a WatchRequest"));
            return;
        }
        long waitMs = Integer.toUnsignedLong(request.getWaitMs());
        if (request.getDocumentsCount() == 0
                || request.getDocumentsCount() > MAX_DOCUMENTS
                || request.getLabelsCount() > MAX_LABELS
                || waitMs > MAX_WAIT_MS) {
            call.end(
                    Status.INVALID_ARGUMENT.withDescription(
                            "Expected 1 to %d documents, at most %d labels and a wait of at most %d ms"
                                    .formatted(MAX_DOCUMENTS, MAX_LABELS, MAX_WAIT_MS)));
            return;
        }
        DocumentWatchCall watch = new DocumentWatchCall(shared, call, principal, request);
        for (DocumentKey key : watch.known.keySet()) {
            String error = key.validate();
            if (error != null) {
                call.end(Status.INVALID_ARGUMENT.withDescription(error));
                return;
            }
        }
        watch.read(waitMs);
    }

    private DocumentWatchCall(
            Shared shared, UnaryCall call, Principal principal, WatchRequest request) {
        this.shared = shared;
        this.call = call;
        this.principal = principal;
        String address =
                call.attributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                                instanceof InetSocketAddress remote
                        ? remote.getAddress().getHostAddress()
                        : "";
        this.client =
                new DocumentClient(
                        "grpc", address, request.getApplication(), request.getLabelsMap());
        String namespace =
                request.getNamespace().isEmpty() ? principal.home() : request.getNamespace();
        for (KnownDocument document : request.getDocumentsList()) {
            known.put(
                    new DocumentKey(namespace, document.getGroup(), document.getName()),
                    document.getMd5());
        }
    }

    private void read(long waitMs) {
        shared.documents.read(
                call::execute,
                reader -> onRead(reader, waitMs),
                reason -> call.end(Status.UNAVAILABLE.withDescription(reason)));
    }

    private void onRead(DocumentReader reader, long waitMs) {
        // The user may have changed during the wait.
        Principal user = shared.authenticator.refresh(principal);
        WatchResponse.Builder response =
                WatchResponse.newBuilder()
                        .setClusterId(shared.clusterId)
                        .setRevision(reader.revision())
                        .setStale(!reader.isCurrent());
        long bytes = 0;
        for (Map.Entry<DocumentKey, String> each : known.entrySet()) {
            DocumentKey key = each.getKey();
            if (user == null
                    || !shared.documents.permissions().authorizeRead(user, key).isAllowed()) {
                call.end(
                        Status.PERMISSION_DENIED.withDescription(
                                "User '%s' is not authorized to read documents in namespace '%s'"
                                        .formatted(principal.displayName(), key.namespace())));
                return;
            }
            Document document = reader.resolve(key, client);
            String md5 = document == null ? "" : document.md5();
            if (!md5.equals(each.getValue())) {
                DocumentContent content =
                        document == null ? DocumentContent.EMPTY : document.content();
                bytes += content.size();
                response.addChangesBuilder()
                        .setGroup(key.group())
                        .setName(key.name())
                        .setMd5(md5)
                        .setContentBytes(UnsafeByteOperations.unsafeWrap(content.bytes()));
            }
            if (bytes > MAX_RESPONSE_BYTES) {
                call.end(
                        Status.INVALID_ARGUMENT.withDescription(
                                "The requested documents exceed %d bytes together"
                                        .formatted(MAX_RESPONSE_BYTES)));
                return;
            }
        }
        if (waitMs == 0 || response.getStale() || response.getChangesCount() > 0) {
            call.respond(response.build().toByteArray());
        } else {
            await(waitMs);
        }
    }

    private void await(long waitMs) {
        DocumentListener listener =
                shared.documents.openListener(client, _ -> call.execute(this::wake));
        ScheduledFuture<?> timeout =
                call.account().loop().schedule(this::wake, waitMs, TimeUnit.MILLISECONDS);
        stopWaiting =
                () -> {
                    timeout.cancel(false);
                    listener.close();
                };
        // The read after the timeout covers a key that exceeds the listeners' limits.
        if (known.entrySet().stream()
                .anyMatch(
                        each ->
                                listener.listen(each.getKey(), each.getValue())
                                        == DocumentListener.Status.CHANGED)) {
            wake();
        }
    }

    private void wake() {
        if (!isWoken) {
            isWoken = true;
            stopWaiting.run();
            read(0);
        }
    }
}
