package io.mainstay.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;

/// Is in this module because `cli` does not depend on the fuzzer's module.
class CliParsersFuzzTest {

    @Test
    void durations() throws Exception {
        Fuzzer.ofText("90s", "30 min", "1d")
                .rejectingWith(CliException.class)
                .run(
                        1_000,
                        input -> StatusHistoryPrinter.parseDurationMs(new String(input, UTF_8)));
    }

    @Test
    void serverAddresses() throws Exception {
        Fuzzer.ofText("node-1:8700", "https://[::1]:8700/", "http://10.0.0.1/a%20b")
                .rejectingWith(CliException.class)
                .run(1_000, input -> ServerOptions.parseAddress(new String(input, UTF_8)));
    }

    @Test
    void json() throws Exception {
        Fuzzer.ofText("{\"a\":[1,-2.5e3,true,null,{\"b\":\"\\u00e9\"}]}")
                .rejectingWith(CliException.class)
                .run(1_000, input -> CliJson.write(CliJson.parse(new String(input, UTF_8))));
    }

    @Test
    void httpResponses() throws Exception {
        Fuzzer.ofText(
                        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
                        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\nx",
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;a=b\r\n{}\r\n0\r\nA: b\r\n\r\n")
                .rejectingWith(IOException.class)
                .run(
                        2_000,
                        input ->
                                new AdminHttpConnection(new CannedSocket(input))
                                        .exchange("", new byte[0], Duration.ZERO)
                                        .body()
                                        .readAllBytes());
    }

    /// An unconnected socket that returns fixed bytes.
    private static final class CannedSocket extends Socket {
        private final byte[] response;

        CannedSocket(byte[] response) {
            this.response = response;
        }

        @Override
        public InputStream getInputStream() {
            return new ByteArrayInputStream(response);
        }

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public void setSoTimeout(int timeoutMs) {}
    }
}
