package io.mainstay.kernel.cluster;

import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.kernel.peer.PeerKeys;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Manages the key and certificate with which this node authenticates to its peers. Stores them in
/// the data directory and renews them automatically.
final class NodeKeyManager {

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyManager.class);

    private final Platform platform;
    private final TcpPeerLink link;
    private final BootstrapEndpoint bootstrapEndpoint;
    private @Nullable PeerKeys keys;

    /// The membership against which the keys were last checked.
    private @Nullable ClusterMembers lastCheckedMembers;

    /// The CA in the [CaFile], if this process wrote it.
    private byte @Nullable [] storedCa;

    /// The error of the last renewal attempt; empty if it succeeded.
    private String lastFailure = "";

    NodeKeyManager(Platform platform, TcpPeerLink link, BootstrapEndpoint bootstrapEndpoint) {
        this.platform = platform;
        this.link = link;
        this.bootstrapEndpoint = bootstrapEndpoint;
    }

    /// Whether this node has a certificate from its cluster.
    synchronized boolean hasKeys() {
        return keys != null;
    }

    /// Loads the keys from the data directory, if it has any.
    synchronized void load() throws IOException {
        PeerKeys found = PeerKeys.read(platform.disk());
        if (found != null) {
            activate(found);
            keys = found;
        }
    }

    /// Returns the fingerprint of the CA that issued this node's certificate; empty if there is
    /// none.
    synchronized byte[] caFingerprint() {
        try {
            return keys == null ? new byte[0] : JoinClient.fingerprint(keys.authority());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void activate(PeerKeys newKeys) throws IOException {
        try {
            bootstrapEndpoint.setCaFingerprint(JoinClient.fingerprint(newKeys.authority()));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        link.enableTls(newKeys, platform.clock());
    }

    /// Installs temporary keys if the node has none, so that it can serve TLS before it has a
    /// cluster. They are not stored, and no peer trusts them.
    synchronized void ensureTemporaryKeys() throws IOException {
        if (keys == null) {
            try {
                activate(ClusterCa.create("", now()).issueKeys("", 0, now()));
            } catch (GeneralSecurityException e) {
                throw new IOException("Cannot create a certificate: " + e.getMessage(), e);
            }
        }
    }

    /// Issues this node's first certificate. An existing one is kept.
    synchronized void ensureCertificate(ClusterCa ca, RaftGroups groups)
            throws GeneralSecurityException, IOException {
        if (keys == null) {
            storeAndActivate(ca.issueKeys(groups.clusterId(), groups.nodeId(), now()));
        }
    }

    private void storeAndActivate(PeerKeys newKeys) throws IOException {
        newKeys.write(platform.disk());
        activate(newKeys);
        keys = newKeys;
    }

    /// Returns when the certificate expires, or null if there is none.
    synchronized @Nullable Instant certificateExpiry() {
        return keys == null ? null : keys.certificate().getNotAfter().toInstant();
    }

    /// Whether the CA expires soon and must be rotated.
    synchronized boolean isCaExpiring() {
        return keys != null
                && platform.clock().isTrusted()
                && ClusterCa.needsRotation(keys.authority(), now());
    }

    /// Returns the fingerprints of the CAs that this node trusts. The first one issued its
    /// certificate.
    synchronized List<String> trustedCas() {
        PeerKeys current = keys;
        List<String> all = new ArrayList<>();
        if (current != null) {
            all.add(ClusterCa.fingerprintHex(current.authority()));
            current.others().forEach(other -> all.add(ClusterCa.fingerprintHex(other)));
        }
        return all;
    }

    /// Replaces the certificate if it expires soon or the cluster has a new CA. Issues one if this
    /// node has lost its own.
    synchronized void renew(ClusterMembers members, RaftGroups groups) {
        PeerKeys current = keys;
        boolean due =
                current != null
                        && (ClusterCa.needsRenewal(current, now())
                                || platform.clock().isTrusted()
                                        && ClusterCa.isValidTooLong(current, now()));
        if (members == lastCheckedMembers && current != null && !due) {
            return;
        }
        try {
            byte[] encodedCa = members.authority();
            if (encodedCa != null) {
                syncWithCa(encodedCa, members.otherAuthority(), due, groups);
                lastCheckedMembers = members;
            } else if (current != null && due) {
                renewFromCaFile(current, groups);
            }
            lastFailure = "";
        } catch (IOException | GeneralSecurityException e) {
            // Renewal is retried on every tick, so log each error only once.
            if (!lastFailure.equals(e.toString())) {
                lastFailure = e.toString();
                LOG.warn(
                        "Cannot renew this node's peer certificate, valid until {}: {}",
                        certificateExpiry(),
                        lastFailure);
            }
        }
    }

    /// @param encodedCa the cluster CA
    /// @param encodedOtherCa a second trusted CA, or null
    private void syncWithCa(
            byte[] encodedCa, byte @Nullable [] encodedOtherCa, boolean due, RaftGroups groups)
            throws GeneralSecurityException, IOException {
        PeerKeys current = keys;
        ClusterCa ca = ClusterCa.decode(encodedCa);
        List<X509Certificate> others =
                encodedOtherCa == null
                        ? List.of()
                        : List.of(ClusterCa.decode(encodedOtherCa).certificate());
        if (current == null || due || !current.authority().equals(ca.certificate())) {
            storeAndActivate(issueKeys(ca, groups).withOtherCas(others));
        } else if (!current.others().equals(others)) {
            storeAndActivate(current.withOtherCas(others));
        }
        if (!Arrays.equals(encodedCa, storedCa)) {
            CaFile.write(platform.disk(), encodedCa);
            storedCa = encodedCa;
        }
    }

    /// Renews from the cached CA. Peers reject a node with an expired certificate, so it cannot
    /// read `meta`.
    private void renewFromCaFile(PeerKeys current, RaftGroups groups)
            throws GeneralSecurityException, IOException {
        ClusterCa ca = CaFile.read(platform.disk());
        if (ca != null && ca.certificate().equals(current.authority())) {
            storeAndActivate(issueKeys(ca, groups).withOtherCas(current.others()));
        }
    }

    private PeerKeys issueKeys(ClusterCa ca, RaftGroups groups) throws GeneralSecurityException {
        LOG.info("Issued a new peer certificate for this node");
        PeerKeys current = keys;
        return current == null || platform.clock().isTrusted()
                ? ca.issueKeys(groups.clusterId(), groups.nodeId(), now())
                : ca.extendKeys(groups.clusterId(), groups.nodeId(), now(), current.certificate());
    }

    Instant now() {
        return Instant.ofEpochMilli(platform.clock().wallMs());
    }
}
