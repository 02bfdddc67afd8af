package io.mainstay.bench.gateway;

import java.nio.file.Path;

/// Generates the same routes for each gateway: many that no request matches, then the one that all
/// requests match.
final class GatewayBenchConfigs {

    private GatewayBenchConfigs() {}

    /// Configures nginx as the upstream service, with responses of 1 KiB and 64 KiB.
    static String upstream(Path directory, int port) {
        return nginx(
                directory,
                """
                server {
                  listen 127.0.0.1:%d;
                  location / { default_type text/plain; return 200 "%s"; }
                  location /large { root %s; }
                }
                """
                        .formatted(port, "x".repeat(1_024), directory));
    }

    static String nginx(Path directory, int port, int upstreamPort, int routes) {
        StringBuilder locations = new StringBuilder();
        for (int i = 1; i < routes; i++) {
            locations.append("location /r").append(i).append("/ { proxy_pass http://service; }\n");
        }
        return nginx(
                directory,
                """
                upstream service { server 127.0.0.1:%d; keepalive 256; keepalive_requests 1000000000; }
                server {
                  listen 127.0.0.1:%d;
                  proxy_http_version 1.1;
                  proxy_set_header Connection "";
                  proxy_set_header X-Forwarded-For $remote_addr;
                  location / { proxy_pass http://service; }
                  %s
                }
                """
                        .formatted(upstreamPort, port, locations));
    }

    /// Looks up path prefixes in a map file, as HAProxy's manual recommends for large numbers of
    /// them.
    ///
    /// @param prefixes the map file; see [#prefixes]
    static String haproxy(int port, int upstreamPort, Path prefixes) {
        return """
               global
                 maxconn 4096
                 nbthread 1
               defaults
                 mode http
                 http-reuse always
                 timeout connect 5s
                 timeout client 600s
                 timeout server 600s
               frontend gateway
                 bind 127.0.0.1:%d
                 option forwardfor
                 use_backend %%[path,map_beg(%s,service)]
               backend service
                 server service 127.0.0.1:%d
               """
                .formatted(port, prefixes, upstreamPort);
    }

    static String prefixes(int routes) {
        StringBuilder lines = new StringBuilder();
        for (int i = 1; i < routes; i++) {
            lines.append("/r").append(i).append("/ service\n");
        }
        return lines.append("/ service\n").toString();
    }

    private static String nginx(Path directory, String servers) {
        return """
               daemon off;
               user %3$s;
               worker_processes 1;
               pid %1$s/pid;
               error_log %1$s/error.log;
               events { worker_connections 4096; }
               http {
                 access_log off;
                 keepalive_requests 1000000000;
                 keepalive_timeout 600s;
                 client_body_temp_path %1$s/t1; proxy_temp_path %1$s/t2; fastcgi_temp_path %1$s/t3; uwsgi_temp_path %1$s/t4; scgi_temp_path %1$s/t5;
                 %2$s
               }
               """
                .formatted(directory, servers, System.getProperty("user.name"));
    }

    static String springRoutes(int upstreamPort, int routes) {
        StringBuilder text = new StringBuilder("spring.cloud.gateway.server.webflux.routes:\n");
        for (int i = 1; i <= routes; i++) {
            String path = i == routes ? "/**" : "/r" + i + "/**";
            text.append(
                    "- {id: r%d, uri: 'http://127.0.0.1:%d', predicates: ['Path=%s']}%n"
                            .formatted(i, upstreamPort, path));
        }
        return text.toString();
    }
}
