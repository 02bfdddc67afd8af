package io.mainstay.head.gateway;

import io.mainstay.head.base.TlsKeys;
import io.mainstay.head.base.TlsPair;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.OperatorFile;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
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

/// The certificates of the gateway's names: the node's own, and those of a folder, each for the names that it bears. Files are looked at again from time to time;
/// connections keep what they began with. Of files that cannot be used the log says why, and what was read before stays.
final class Certificates implements Mapping<String, SslContext> {

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    static final String KEY = "gateway-tls.certificates";

    /// Certificate and key within a folder of their own, as certbot and Kubernetes write them.
    private static final Map<String, String> FOLDERS =
            Map.of("fullchain.pem", "privkey.pem", "tls.crt", "tls.key");

    private static final int DNS_NAME = 2;

    private record Entry(String stamp, List<String> names, @Nullable SslContext context) {}

    /// @param usual for names that no certificate bears
    private record Table(Map<String, SslContext> names, @Nullable SslContext usual) {}

    private final @Nullable TlsKeys own;
    private final @Nullable Path folder;
    private final @Nullable Path clients;
    private final @Nullable Path revoked;
    private final Map<TlsKeys, Entry> entries = new LinkedHashMap<>();
    private volatile Table table = new Table(Map.of(), null);

    /// @param own for names that no other certificate bears
    /// @param clients PEM file with authorities of clients; `null`: those are not asked for certificates
    /// @param revoked PEM file with lists of what those authorities have revoked; `null`: nothing
    Certificates(
            @Nullable TlsKeys own,
            @Nullable Path folder,
            @Nullable Path clients,
            @Nullable Path revoked) {
        this.own = own;
        this.folder = folder;
        this.clients = clients;
        this.revoked = revoked;
        look();
    }

    boolean isEmpty() {
        return table.usual == null;
    }

    /// Reads what has changed.
    ///
    /// @return whether anything has
    synchronized boolean look() {
        List<TlsKeys> files = files();
        boolean changed = entries.keySet().retainAll(files);
        String authorities = stamp(clients) + stamp(revoked);
        for (TlsKeys keys : files) {
            String stamp =
                    authorities
                            + new OperatorFile(keys.certificate()).changeStamp()
                            + new OperatorFile(keys.key()).changeStamp();
            Entry known = entries.get(keys);
            if (known == null || !known.stamp.equals(stamp)) {
                entries.put(keys, read(keys, stamp, known));
                changed = true;
            }
        }
        if (changed) {
            table = table(files);
        }
        return changed;
    }

    private static String stamp(@Nullable Path file) {
        return file == null ? "" : new OperatorFile(file).changeStamp();
    }

    private List<TlsKeys> files() {
        List<TlsKeys> files = new ArrayList<>();
        if (own != null) {
            files.add(own);
        }
        if (folder != null) {
            try {
                for (OperatorFile file : new OperatorFile(folder).list()) {
                    // Kubernetes keeps older versions in folders with a dot.
                    if (!name(file).startsWith(".")) {
                        add(file, files);
                    }
                }
            } catch (IOException absent) {
                LOG.error("{}: {} cannot be read: {}", KEY, folder, absent.toString());
                // What was read stays.
                return List.copyOf(entries.keySet());
            }
        }
        return files;
    }

    private static String name(OperatorFile file) {
        return file.path().getFileName().toString();
    }

    private static void add(OperatorFile file, List<TlsKeys> files) {
        String name = name(file);
        if (file.isDirectory()) {
            OperatorFile within = new OperatorFile(file.path().resolve(name));
            FOLDERS.forEach(
                    (certificate, key) ->
                            add(within.sibling(certificate), within.sibling(key), files));
        } else if (name.endsWith(".crt") || name.endsWith(".pem")) {
            add(file, file.sibling(name.substring(0, name.length() - 4) + ".key"), files);
        }
    }

    private static void add(OperatorFile certificate, OperatorFile key, List<TlsKeys> files) {
        if (!certificate.changeStamp().isEmpty() && !key.changeStamp().isEmpty()) {
            files.add(new TlsKeys(certificate.path(), key.path()));
        }
    }

    private Entry read(TlsKeys keys, String stamp, @Nullable Entry before) {
        try {
            TlsPair pair = TlsPair.read(KEY, KEY, keys);
            SslContextBuilder builder =
                    SslContextBuilder.forServer(pair.key(), pair.chain())
                            .applicationProtocolConfig(
                                    TcpServer.offering(List.of("h2", "http/1.1")));
            if (clients != null) {
                builder.clientAuth(ClientAuth.OPTIONAL)
                        .trustManager(ClientTrust.of(clients, revoked));
            }
            SslContext context = builder.build();
            List<String> names = names(pair.chain().getFirst());
            LOG.info("TLS of the gateway: {} for {}", keys.certificate(), names);
            return new Entry(stamp, names, context);
        } catch (TlsPair.Unusable | SSLException | CertificateParsingException unusable) {
            LOG.error(
                    "{}{}",
                    unusable.getMessage(),
                    before == null ? "" : "; the certificate that was read before stays");
            return new Entry(
                    stamp,
                    before == null ? List.of() : before.names,
                    before == null ? null : before.context);
        }
    }

    private static List<String> names(X509Certificate certificate)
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

    private Table table(List<TlsKeys> files) {
        Map<String, SslContext> names = new HashMap<>();
        SslContext usual = null;
        for (TlsKeys keys : files) {
            Entry entry = entries.get(keys);
            SslContext context = entry == null ? null : entry.context;
            if (entry != null && context != null) {
                entry.names.forEach(name -> names.putIfAbsent(name, context));
                usual = usual == null ? context : usual;
            }
        }
        return new Table(names, usual);
    }

    /// @param name that the client asks for, in lower case; `null`: it asks for none
    @Override
    public SslContext map(@Nullable String name) {
        Table present = table;
        SslContext found = name == null ? null : present.names.get(name);
        if (found == null && name != null && name.indexOf('.') > 0) {
            found = present.names.get("*" + name.substring(name.indexOf('.')));
        }
        SslContext context = found == null ? present.usual : found;
        return io.mainstay.common.Check.present(context, "a port for TLS without a certificate");
    }
}
