package io.mainstay.head.gateway;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A third-party HTTP server on loopback. It reports the method and target that it parsed in the
/// `X-Seen` header.
///
/// @param port the port it listens on
record ThirdPartyServer(Process process, int port) implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /// The servers that Debian packages.
    enum Kind {
        NGINX,
        APACHE,
        HAPROXY,
        NODE;

        private String configuration(int port, Path directory) {
            String text =
                    switch (this) {
                        case NGINX ->
                                """
                        daemon off;
                        user %3$s;
                        worker_processes 1;
                        pid %2$s/pid;
                        error_log %2$s/error.log;
                        events { worker_connections 64; }
                        http {
                          access_log off;
                          client_body_temp_path %2$s/t1; proxy_temp_path %2$s/t2; fastcgi_temp_path %2$s/t3; uwsgi_temp_path %2$s/t4; scgi_temp_path %2$s/t5;
                          server {
                            listen 127.0.0.1:%1$d;
                            location / { add_header X-Seen "$request_method $request_uri"; return 200 "fine"; }
                          }
                        }
                        """;
                        case APACHE ->
                                """
                        ServerName localhost
                        Listen 127.0.0.1:%1$d
                        PidFile %2$s/pid
                        ErrorLog %2$s/error.log
                        User nobody
                        Group nogroup
                        DefaultRuntimeDir %2$s
                        DocumentRoot %2$s/empty
                        LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
                        LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
                        LoadModule headers_module /usr/lib/apache2/modules/mod_headers.so
                        Header always set X-Seen "expr=%%{REQUEST_METHOD} %%{REQUEST_URI}"
                        """;
                        case HAPROXY ->
                                """
                        defaults
                          mode http
                          timeout client 60s
                          timeout connect 60s
                          timeout server 60s
                        frontend all
                          bind 127.0.0.1:%1$d
                          http-request return status 200 hdr X-Seen "%%[method] %%[pathq]" content-type text/plain string fine
                        """;
                        case NODE ->
                                """
                        require('http').createServer((request, response) => {
                          request.resume().on('end', () => {
                            response.setHeader('X-Seen', request.method + ' ' + request.url);
                            response.end('fine');
                          });
                        }).listen(%1$d, '127.0.0.1');
                        """;
                    };
            return text.formatted(port, directory, System.getProperty("user.name"));
        }

        private List<String> command(String file) {
            return switch (this) {
                case NGINX -> List.of(TestTools.require("nginx"), "-c", file);
                case APACHE -> List.of(TestTools.require("apache2"), "-DFOREGROUND", "-f", file);
                case HAPROXY -> List.of(TestTools.require("haproxy"), "-db", "-f", file);
                case NODE -> List.of(TestTools.require("node"), file);
            };
        }
    }

    /// Returns once the server listens. If the program is not installed, the test is skipped,
    /// except in CI.
    static ThirdPartyServer start(Kind kind, Path directory)
            throws IOException, InterruptedException {
        Files.createDirectories(directory.resolve("empty"));
        int port = ReservedLoopbackPorts.reserve();
        Path file = directory.resolve("configuration.js");
        Files.writeString(file, kind.configuration(port, directory));
        Path log = directory.resolve("log");
        Process process =
                new ProcessBuilder(kind.command(file.toString()))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        long until = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return new ThirdPartyServer(process, socket.getPort());
            } catch (IOException notYet) {
                if (!process.isAlive() || until - System.nanoTime() < 0) {
                    process.destroyForcibly();
                    throw new IOException(kind + " does not listen: " + Files.readString(log));
                }
                Thread.sleep(20);
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }
}
