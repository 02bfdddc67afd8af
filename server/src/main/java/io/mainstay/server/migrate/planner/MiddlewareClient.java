package io.mainstay.server.migrate.planner;

/// One address at which an application uses a server.
///
/// @param password empty for a client without credentials
/// @param scope the virtual host, or else the namespace
record MiddlewareClient(
        Middleware server,
        String application,
        String host,
        int port,
        String user,
        String password,
        String scope) {
    boolean isOnLoopback() {
        return host.matches("localhost|127\\.[\\d.]+|\\[::1]");
    }

    @Override
    public String toString() {
        return server.title + " at " + host + ":" + port;
    }
}
