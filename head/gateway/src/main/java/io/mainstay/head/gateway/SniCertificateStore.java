package io.mainstay.head.gateway;

import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.OperatorFile;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.Mapping;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

import javax.net.ssl.SSLException;

/// Selects the gateway's server certificate by SNI host name. Holds the node's certificate and
/// those in a directory, each for the DNS names it lists.
///
/// The files are polled for changes; open connections keep their certificate. If a file is
/// unusable, the reason is logged and the previously loaded version stays in use.
final class SniCertificateStore implements Mapping<String, SslContext> {

    private static final Logger LOG = LoggerFactory.getLogger(SniCertificateStore.class);

    static final String KEY = "gateway-tls.certificates";

    /// File names of the certificate and key in a subdirectory, as certbot and Kubernetes write
    /// them.
    private static final Map<String, String> SUBDIRECTORY_LAYOUTS =
            Map.of("fullchain.pem", "privkey.pem", "tls.crt", "tls.key");

    private static final int DNS_NAME = 2;

    private record Entry(String stamp, List<String> hostNames, @Nullable SslContext context) {}

    /// @param defaultContext used for host names that match no certificate
    private record Table(Map<String, SslContext> byHostName, @Nullable SslContext defaultContext) {}

    private final @Nullable TlsKeyFiles nodeKeys;
    private final @Nullable Path directory;
    private final @Nullable Path clientCaFile;
    private final @Nullable Path crlFile;
    private final Map<TlsKeyFiles, Entry> entries = new LinkedHashMap<>();
    private volatile Table table = new Table(Map.of(), null);

    /// @param nodeKeys the node's certificate, used for host names that match no other certificate
    /// @param clientCaFile PEM file with the CAs of client certificates, or `null` to not request
    ///     client certificates
    /// @param crlFile PEM file with the CRLs of those CAs, or `null` if nothing is revoked
    SniCertificateStore(
            @Nullable TlsKeyFiles nodeKeys,
            @Nullable Path directory,
            @Nullable Path clientCaFile,
            @Nullable Path crlFile) {
        this.nodeKeys = nodeKeys;
        this.directory = directory;
        this.clientCaFile = clientCaFile;
        this.crlFile = crlFile;
        reload();
    }

    boolean isEmpty() {
        return table.defaultContext == null;
    }

    /// Reloads the files that have changed.
    ///
    /// @return whether any file changed
    synchronized boolean reload() {
        List<TlsKeyFiles> files = listKeyPairs();
        boolean changed = entries.keySet().retainAll(files);
        String trustStamp = stamp(clientCaFile) + stamp(crlFile);
        for (TlsKeyFiles keys : files) {
            String stamp =
                    trustStamp
                            + new OperatorFile(keys.certificate()).changeStamp()
                            + new OperatorFile(keys.key()).changeStamp();
            Entry existing = entries.get(keys);
            if (existing == null || !existing.stamp.equals(stamp)) {
                entries.put(keys, read(keys, stamp, existing));
                changed = true;
            }
        }
        if (changed) {
            table = buildTable(files);
        }
        return changed;
    }

    private static String stamp(@Nullable Path file) {
        return file == null ? "" : new OperatorFile(file).changeStamp();
    }

    private List<TlsKeyFiles> listKeyPairs() {
        List<TlsKeyFiles> files = new ArrayList<>();
        if (nodeKeys != null) {
            files.add(nodeKeys);
        }
        if (directory != null) {
            try {
                for (OperatorFile file : new OperatorFile(directory).list()) {
                    // Kubernetes keeps older versions in directories whose names start with a dot.
                    if (!fileName(file).startsWith(".")) {
                        add(file, files);
                    }
                }
            } catch (IOException e) {
                LOG.error("{}: cannot read directory {}: {}", KEY, directory, e.toString());
                // Keep the certificates that are already loaded.
                return List.copyOf(entries.keySet());
            }
        }
        return files;
    }

    private static String fileName(OperatorFile file) {
        return file.path().getFileName().toString();
    }

    private static void add(OperatorFile file, List<TlsKeyFiles> files) {
        String name = fileName(file);
        if (file.isDirectory()) {
            OperatorFile within = new OperatorFile(file.path().resolve(name));
            SUBDIRECTORY_LAYOUTS.forEach(
                    (certificate, key) ->
                            add(within.sibling(certificate), within.sibling(key), files));
        } else if (name.endsWith(".crt") || name.endsWith(".pem")) {
            add(file, file.sibling(name.substring(0, name.length() - 4) + ".key"), files);
        }
    }

    private static void add(OperatorFile certificate, OperatorFile key, List<TlsKeyFiles> files) {
        if (!certificate.changeStamp().isEmpty() && !key.changeStamp().isEmpty()) {
            files.add(new TlsKeyFiles(certificate.path(), key.path()));
        }
    }

    private Entry read(TlsKeyFiles keys, String stamp, @Nullable Entry previous) {
        try {
            TlsKeyMaterial pair = TlsKeyMaterial.read(KEY, KEY, keys);
            SslContextBuilder builder =
                    SslContextBuilder.forServer(pair.key(), pair.chain())
                            .sslProvider(SslProvider.JDK)
                            .applicationProtocolConfig(
                                    TcpServer.alpnConfig(List.of("h2", "http/1.1")));
            if (clientCaFile != null) {
                builder.clientAuth(ClientAuth.OPTIONAL)
                        .trustManager(ClientTrustManager.of(clientCaFile, crlFile));
            }
            SslContext context = builder.build();
            List<String> names = dnsNames(pair.chain().getFirst());
            LOG.info("Loaded gateway TLS certificate {} for {}", keys.certificate(), names);
            return new Entry(stamp, names, context);
        } catch (TlsKeyMaterial.InvalidFileException
                | SSLException
                | CertificateParsingException e) {
            LOG.error(
                    "{}{}",
                    e.getMessage(),
                    previous == null ? "" : "; keeping the previously loaded certificate");
            return new Entry(
                    stamp,
                    previous == null ? List.of() : previous.hostNames,
                    previous == null ? null : previous.context);
        }
    }

    private static List<String> dnsNames(X509Certificate certificate)
            throws CertificateParsingException {
        List<String> names = new ArrayList<>();
        if (certificate.getSubjectAlternativeNames() != null) {
            for (List<?> name : certificate.getSubjectAlternativeNames()) {
                if (Objects.equals(name.getFirst(), DNS_NAME)) {
                    names.add(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT));
                }
            }
        }
        return names;
    }

    private Table buildTable(List<TlsKeyFiles> files) {
        Map<String, SslContext> names = new HashMap<>();
        SslContext defaultContext = null;
        for (TlsKeyFiles keys : files) {
            Entry entry = entries.get(keys);
            SslContext context = entry == null ? null : entry.context;
            if (entry != null && context != null) {
                entry.hostNames.forEach(name -> names.putIfAbsent(name, context));
                defaultContext = defaultContext == null ? context : defaultContext;
            }
        }
        return new Table(names, defaultContext);
    }

    /// @param name the SNI host name in lower case, or `null` if the client sent none
    @Override
    public SslContext map(@Nullable String name) {
        Table current = table;
        SslContext found = name == null ? null : current.byHostName.get(name);
        if (found == null && name != null && name.indexOf('.') > 0) {
            found = current.byHostName.get("*" + name.substring(name.indexOf('.')));
        }
        SslContext context = found == null ? current.defaultContext : found;
        return io.mainstay.common.Check.present(context, "TLS port has no certificate");
    }
}
