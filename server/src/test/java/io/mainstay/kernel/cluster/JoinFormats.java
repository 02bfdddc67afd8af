package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.kernel.peer.PeerKeys;
import io.mainstay.server.golden.GoldenFormat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The messages with which nodes find and join a cluster, for the golden-byte tests.
public final class JoinFormats {

    private static final String SECRET = "a-secret-of-the-golden-bytes";
    private static final byte[] NONCE = {1, 2, 3};
    private static final byte[] FINGERPRINT = {4, 5, 6};

    private JoinFormats() {}

    public static List<GoldenFormat<?>> all() throws GeneralSecurityException, IOException {
        SharedSecret secret = SharedSecret.of(SECRET);
        PeerKeys keys =
                ClusterCa.create("golden", Instant.EPOCH).issueKeys("golden", 2, Instant.EPOCH);
        return List.of(
                GoldenFormat.of(
                        "peer/discovery-request",
                        byte[].class,
                        SeedStatus::encodeRequest,
                        JoinFormats::nonce),
                GoldenFormat.of(
                        "peer/discovery-response",
                        SeedStatus.class,
                        greeting -> greeting.encodeResponse(secret, NONCE, FINGERPRINT),
                        bytes -> SeedStatus.decodeResponse(bytes, secret, NONCE, FINGERPRINT)),
                GoldenFormat.of(
                        "peer/join-request",
                        JoinRequest.class,
                        JoinRequest.CODEC::encode,
                        JoinRequest.CODEC::decode),
                GoldenFormat.of(
                        "peer/part-join-request",
                        PartJoinRequest.class,
                        PartJoinRequest::encodeWithType,
                        bytes -> PartJoinRequest.CODEC.read(fields(bytes))),
                GoldenFormat.of(
                                "stored/restore-part",
                                RestorePart.class,
                                part -> StandardCharsets.UTF_8.encode(part.format()),
                                bytes ->
                                        RestorePart.parse(
                                                StandardCharsets.UTF_8.decode(bytes).toString()))
                        .withExamples(List.of(new RestorePart(2, 5, "golden"))),
                GoldenFormat.of(
                        "peer/removal-request",
                        String.class,
                        MembershipCheck::encodeRequest,
                        JoinFormats::directoryId),
                GoldenFormat.of(
                        "peer/removal-response",
                        Removal.class,
                        JoinFormats::encode,
                        bytes -> new Removal(new FieldReader(bytes).flag())),
                GoldenFormat.of(
                        "peer/trusted-cas-response",
                        TrustedCas.class,
                        cas -> CaRotation.encodeTrusted(cas.names()),
                        bytes -> new TrustedCas(CaRotation.decodeTrusted(bytes))),
                GoldenFormat.of(
                                "peer/join-response",
                                JoinResponse.class,
                                JoinResponse::encode,
                                JoinResponse::decode)
                        .withExamples(
                                List.of(
                                        new JoinResponse(
                                                "golden",
                                                2,
                                                4,
                                                8,
                                                keys,
                                                Map.of(1, "127.0.0.1:7000")))));
    }

    private record Removal(boolean removed) {}

    private record TrustedCas(List<String> names) {}

    private static ByteBuffer encode(Removal removal) {
        ClusterMembers members =
                new ClusterMembers(
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(Map.of(2, "removed")),
                        2,
                        null,
                        null);
        return MembershipCheck.encodeResponse(
                fields(MembershipCheck.encodeRequest(removal.removed() ? "removed" : "present")),
                members);
    }

    private static String directoryId(ByteBuffer request) {
        return fields(request).text();
    }

    /// Skips the empty token and the number of the request.
    private static FieldReader fields(ByteBuffer request) {
        FieldReader in = new FieldReader(request);
        in.bytes();
        in.number();
        return in;
    }

    private static byte[] nonce(ByteBuffer request) {
        return fields(request).bytes();
    }
}
