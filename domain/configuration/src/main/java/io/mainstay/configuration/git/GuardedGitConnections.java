package io.mainstay.configuration.git;

import io.mainstay.common.outbound.OutboundPolicy;

import org.eclipse.jgit.transport.http.HttpConnection;
import org.eclipse.jgit.transport.http.HttpConnectionFactory;
import org.eclipse.jgit.transport.http.JDKHttpConnectionFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URL;
import java.util.Optional;

/// Opens JGit's connections under the policy for outgoing calls. A redirect may not leave the
/// repository's server, because JGit would offer the credentials there.
record GuardedGitConnections(URL repository, OutboundPolicy policy)
        implements HttpConnectionFactory {

    @Override
    public HttpConnection create(URL url) throws IOException {
        return create(url, Proxy.NO_PROXY);
    }

    @Override
    public HttpConnection create(URL url, Proxy proxy) throws IOException {
        if (!origin(url).equalsIgnoreCase(origin(repository))) {
            throw new IOException("it redirects to another server, " + origin(url));
        }
        Optional<String> rejection =
                proxy.type() == Proxy.Type.DIRECT
                        // The connection finds the same address in the JVM's DNS cache.
                        ? policy.rejectionReason(
                                url.getHost(),
                                InetAddress.getByName(url.getHost()),
                                port(url),
                                true)
                        : policy.unresolvedRejectionReason(url.getHost(), port(url));
        if (rejection.isPresent()) {
            throw new IOException(rejection.get());
        }
        return new JDKHttpConnectionFactory().create(url, proxy);
    }

    private static String origin(URL url) {
        return url.getProtocol() + "://" + url.getHost() + ":" + port(url);
    }

    private static int port(URL url) {
        return url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
    }
}
