package io.mainstay.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// An MQTT client on loopback that sends only what it is told to, and shows each packet as text. It shares no code with the server. Properties are given in hex.
public final class RawMqttClient implements AutoCloseable {
    public static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    public static final int PUBREC = 5;
    public static final int PUBREL = 6;
    public static final int PUBCOMP = 7;

    private static final HexFormat HEX = HexFormat.of();
    private static final String[] NAMES =
            "CLOSED CONNECT CONNACK PUBLISH PUBACK PUBREC PUBREL PUBCOMP SUBSCRIBE SUBACK UNSUBSCRIBE UNSUBACK PINGREQ PINGRESP DISCONNECT AUTH"
                    .split(" ");

    /// @param type 0 if the connection has closed
    /// @param text such as `PUBLISH a/b payload q1 retain dup` or `SUBACK 0180`, without the packet id
    /// @param properties each in hex, with its id
    public record Packet(int type, int id, String text, List<String> properties) {}

    private final Socket socket;
    private final InputStream in;
    private final int version;
    private int connectFlags;
    private byte[] will = {};
    private byte[] login = {};
    private int keepAliveSeconds;
    private String nextProperties = "";

    /// @param version 4 for MQTT 3.1.1, or 5
    public RawMqttClient(int port, int version) throws IOException {
        this.socket = new Socket("127.0.0.1", port);
        this.version = version;
        socket.setSoTimeout(Integer.getInteger("mainstay.mqtt-timeout-ms", 60_000));
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream(), 1024);
    }

    /// Sets the properties of the next packet or will. MQTT 3.1.1 ignores them.
    public RawMqttClient with(String properties) {
        nextProperties = properties;
        return this;
    }

    public RawMqttClient will(String topic, String payload, int qos, boolean retain) {
        connectFlags |= 4 | qos << 3 | (retain ? 0x20 : 0);
        will = join(takeProperties(), string(topic), string(payload));
        return this;
    }

    public RawMqttClient user(String name, String password) {
        connectFlags |= 0xc0;
        login = join(string(name), string(password));
        return this;
    }

    public RawMqttClient keepAlive(int seconds) {
        keepAliveSeconds = seconds;
        return this;
    }

    /// Returns the CONNACK, whose text has the Session Present flag and the code.
    public Packet connect(String clientId, boolean cleanStart) throws IOException {
        send(
                0x10,
                string("MQTT"),
                number(version << 8 | connectFlags | (cleanStart ? 2 : 0)),
                number(keepAliveSeconds),
                takeProperties(),
                string(clientId),
                will,
                login);
        return read();
    }

    /// Connects to a session that lasts for an hour or more.
    public String resume(String clientId) throws IOException {
        return with(nextProperties + "1100000e10").connect(clientId, false).text;
    }

    /// Returns the next packet.
    public String subscribe(String filter, int options) throws IOException {
        send(0x82, number(1), takeProperties(), string(filter), new byte[] {(byte) options});
        return next();
    }

    public String unsubscribe(String filter) throws IOException {
        send(0xa2, number(1), takeProperties(), string(filter));
        return next();
    }

    /// @param flags DUP, QoS and RETAIN, as in the fixed header
    public void sendPublish(String topic, String payload, int flags, int id) throws IOException {
        send(
                0x30 | flags,
                string(topic),
                (flags & 6) == 0 ? join() : number(id),
                takeProperties(),
                payload.getBytes(UTF_8));
    }

    /// Publishes with the whole exchange of acks, and returns the last one.
    public String publish(String topic, String payload, int qos, boolean retain)
            throws IOException {
        sendPublish(topic, payload, qos << 1 | (retain ? 1 : 0), 1);
        String ack = qos == 0 ? "" : next();
        if (!ack.equals("PUBREC 00")) {
            return ack;
        }
        ack(PUBREL, 1);
        return next();
    }

    public void ack(int type, int id) throws IOException {
        send(type << 4 | (type == PUBREL ? 2 : 0), number(id));
    }

    /// Sends DISCONNECT, and waits until the server closes the connection.
    public void disconnect() throws IOException {
        sendHex("e000");
        while (read().type != 0) {
            // Deliveries may precede the end.
        }
        close();
    }

    public void sendHex(String bytes) throws IOException {
        socket.getOutputStream().write(HEX.parseHex(bytes.replace(" ", "")));
    }

    private void send(int header, byte[]... fields) throws IOException {
        socket.getOutputStream().write(join(new byte[] {(byte) header}, withLength(join(fields))));
    }

    private byte[] takeProperties() {
        byte[] bytes = HEX.parseHex(nextProperties.replace(" ", ""));
        nextProperties = "";
        return version == 5 ? withLength(bytes) : join();
    }

    private static byte[] withLength(byte[] bytes) {
        var length = new ByteArrayOutputStream();
        int rest = bytes.length;
        for (; rest > 127; rest >>= 7) {
            length.write(rest | 0x80);
        }
        length.write(rest);
        return join(length.toByteArray(), bytes);
    }

    private static byte[] number(int value) {
        return new byte[] {(byte) (value >> 8), (byte) value};
    }

    private static byte[] string(String text) {
        return join(number(text.getBytes(UTF_8).length), text.getBytes(UTF_8));
    }

    private static byte[] join(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        Stream.of(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    public String next() throws IOException {
        return read().text;
    }

    public Packet read() throws IOException {
        try {
            DataInputStream data = new DataInputStream(in);
            int header = data.readUnsignedByte();
            byte[] body = new byte[readLength(data)];
            data.readFully(body);
            return parse(header, new DataInputStream(new ByteArrayInputStream(body)));
        } catch (EOFException | SocketException closed) {
            return new Packet(0, 0, NAMES[0], List.of());
        }
    }

    private Packet parse(int header, DataInputStream body) throws IOException {
        int type = header >> 4;
        if (type == PUBLISH) {
            String topic = body.readUTF();
            int id = (header & 6) == 0 ? 0 : body.readUnsignedShort();
            List<String> properties = readProperties(body);
            return new Packet(
                    type,
                    id,
                    "PUBLISH "
                            + topic
                            + " "
                            + new String(body.readAllBytes(), UTF_8)
                            + " q"
                            + (header >> 1 & 3)
                            + ((header & 1) == 0 ? "" : " retain")
                            + ((header & 8) == 0 ? "" : " dup"),
                    properties);
        }
        int id = type >= PUBACK && type <= 11 ? body.readUnsignedShort() : 0;
        String codes =
                HEX.formatHex(
                        body.readNBytes(
                                switch (type) {
                                    case 2 -> 2;
                                    case 9, 11 -> 0;
                                    default -> 1;
                                }));
        List<String> properties = readProperties(body);
        codes += HEX.formatHex(body.readAllBytes());
        return new Packet(
                type, id, NAMES[type] + " " + (codes.isEmpty() ? "00" : codes), properties);
    }

    private List<String> readProperties(DataInputStream body) throws IOException {
        List<String> properties = new ArrayList<>();
        ByteBuffer all =
                ByteBuffer.wrap(
                        version == 5 && body.available() > 0
                                ? body.readNBytes(readLength(body))
                                : join());
        for (int at = 0; at < all.limit(); ) {
            int end =
                    at
                            + 1
                            + switch (all.get(at)) {
                                case 0x02, 0x11, 0x27 -> 4;
                                case 0x13, 0x21, 0x22, 0x23 -> 2;
                                case 0x03, 0x08, 0x09, 0x12, 0x1f -> 2 + all.getChar(at + 1);
                                case 0x26 ->
                                        4
                                                + all.getChar(at + 1)
                                                + all.getChar(at + 3 + all.getChar(at + 1));
                                default -> 1;
                            };
            properties.add(HEX.formatHex(all.array(), at, end));
            at = end;
        }
        properties.sort(Comparator.comparing(property -> property.substring(0, 2)));
        return properties;
    }

    private static int readLength(DataInputStream data) throws IOException {
        int digit = data.readUnsignedByte();
        return digit < 128 ? digit : (digit & 127) | readLength(data) << 7;
    }

    /// Closes the socket without DISCONNECT.
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
