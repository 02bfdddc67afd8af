package io.mainstay.head.rocketmq.admin;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.rocketmq.wire.RemotingCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Keeps this node registered at one name server, which removes it when the connection closes.
/// Confined to its own thread, except for [#isFailing].
final class NameServerRegistrar {

    static final Duration TICK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(NameServerRegistrar.class);
    private static final int RENEWAL_TICKS = 5;
    private static final int TIMEOUT_MS = 8_000;

    private final AdvertisedAddress nameServer;
    private final Endpoint broker;
    private final BrokerRegistration.Source source;
    private @Nullable Socket socket;
    private @Nullable BrokerRegistration registered;
    private long ticks;
    private volatile boolean isFailing;

    NameServerRegistrar(
            AdvertisedAddress nameServer, Endpoint broker, BrokerRegistration.Source source) {
        this.nameServer = nameServer;
        this.broker = broker;
        this.source = source;
    }

    String address() {
        return NetUtil.toSocketAddressString(nameServer.host(), nameServer.port());
    }

    boolean isFailing() {
        return isFailing;
    }

    void tick() {
        ticks++;
        try {
            BrokerRegistration current = source.current();
            if (registered != null && !registered.brokerName().equals(current.brokerName())) {
                // An address can have only one name. The next tick registers the new one.
                disconnect();
            } else if (!current.equals(registered) || ticks % RENEWAL_TICKS == 0) {
                register(current);
            }
        } catch (IOException e) {
            disconnect();
            onFailure(e);
        } catch (RuntimeException e) {
            onFailure(e);
        }
    }

    private void onFailure(Exception cause) {
        if (!isFailing) {
            LOG.warn("Cannot register at RocketMQ name server {}: {}", address(), cause.toString());
        }
        isFailing = true;
    }

    private void register(BrokerRegistration registration) throws IOException {
        if (socket == null) {
            socket = new Socket();
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(new InetSocketAddress(nameServer.host(), nameServer.port()), TIMEOUT_MS);
        }
        String own =
                io.mainstay.common.AdvertisedAddress.of(
                        broker.url(),
                        NetUtil.toSocketAddressString(
                                socket.getLocalAddress().getHostAddress(), 0));
        socket.getOutputStream().write(RemotingCodec.encode(registration.toRequest(own, ticks)));
        RemotingCommand response = receive(new DataInputStream(socket.getInputStream()));
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IOException("code %d: %.200s".formatted(response.code(), response.remark()));
        }
        if (registered == null) {
            LOG.info(
                    "Registered at RocketMQ name server {} as {} with address {}",
                    address(),
                    registration.brokerName(),
                    own);
        }
        registered = registration;
        isFailing = false;
    }

    private static RemotingCommand receive(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > RemotingCodec.MAX_FRAME_BYTES) {
            throw new IOException("The response is not a frame of the remoting protocol");
        }
        byte[] rest = in.readNBytes(length);
        if (rest.length < length) {
            throw new EOFException("The name server closed the connection");
        }
        return RemotingCodec.decode(
                ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(rest).array());
    }

    void disconnect() {
        try (Socket _ = socket) {
            socket = null;
            registered = null;
        } catch (IOException e) {
            LOG.debug("Failed to close the connection to {}", address(), e);
        }
    }
}
