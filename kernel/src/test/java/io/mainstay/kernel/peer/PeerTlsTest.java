package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.cluster.ClusterCa;
import io.mainstay.platform.real.SystemClock;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.SSLException;

/// Tests each side's certificate check alone: the other side always trusts it, and so does not
/// abort the handshake first.
class PeerTlsTest {
    private static final String CLUSTER = "secured";
    private static ClusterCa ca;
    private static ClusterCa otherCa;

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel server = new EmbeddedChannel();

    @BeforeAll
    static void createCas() throws Exception {
        ca = ClusterCa.create(CLUSTER, Instant.now());
        otherCa = ClusterCa.create(CLUSTER, Instant.now());
    }

    @AfterEach
    void close() {
        for (EmbeddedChannel channel : List.of(client, server)) {
            var _ = channel.pipeline().close();
            channel.runPendingTasks();
            channel.releaseOutbound();
        }
    }

    private static PeerKeys keys(int node) throws Exception {
        return ca.issueKeys(CLUSTER, node, Instant.now());
    }

    private static PeerKeys keysOfOtherCa(int node) throws Exception {
        return otherCa.issueKeys(CLUSTER, node, Instant.now())
                .withOtherCas(List.of(keys(node).authority()));
    }

    private void handshake(PeerKeys ofServer, PeerKeys ofClient) throws Exception {
        server.pipeline()
                .addLast(
                        new PeerTls(ofServer, new SystemClock())
                                .serverHandler(server, PeerLimits.DEFAULT));
        client.pipeline()
                .addLast(
                        new PeerTls(ofClient, new SystemClock())
                                .clientHandler(client, PeerLimits.DEFAULT));
        while (!client.outboundMessages().isEmpty()) {
            transfer(client, server);
            transfer(server, client);
        }
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Test
    void serverRejectsACertificateOfAnotherCaWithTheSameName() {
        assertThatThrownBy(() -> handshake(keys(1), keysOfOtherCa(2)))
                .hasCauseInstanceOf(SSLException.class);
    }

    @Test
    void clientRejectsACertificateOfAnotherCaWithTheSameName() {
        assertThatThrownBy(() -> handshake(keysOfOtherCa(1), keys(2)))
                .hasCauseInstanceOf(SSLException.class);
    }

    @Test
    void clientRejectsAnExpiredCertificate() throws Exception {
        PeerKeys expired = ca.issueKeys(CLUSTER, 1, Instant.now().minus(Duration.ofDays(91)));
        assertThatThrownBy(() -> handshake(expired, keys(2)))
                .hasCauseInstanceOf(SSLException.class);
    }

    @Test
    void bothCasAreTrustedDuringARotation() throws Exception {
        PeerKeys rotated = keysOfOtherCa(2);
        handshake(keys(1).withOtherCas(List.of(rotated.authority())), rotated);
        assertThat(PeerTls.verifyPeer(client, CLUSTER, 1)).isNull();
        assertThat(PeerTls.verifyPeer(server, CLUSTER, 2)).isNull();
        assertThat(PeerTls.verifyPeer(server, CLUSTER, 3)).isNotNull();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void nativeEngineIsUsedAndFreedWithItsConnection() throws Exception {
        handshake(keys(1), keys(2));
        var engine = server.pipeline().get(SslHandler.class).engine();
        server.finishAndReleaseAll();
        assertThat(engine)
                .isInstanceOfSatisfying(
                        OpenSslEngine.class, closed -> assertThat(closed.refCnt()).isZero());
    }
}
