package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.RaftGroups;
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

/// With what this node proves to the others who it is: kept in the data directory, renewed by itself.
final class NodeKeyManager {

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyManager.class);

    private final Platform platform;
    private final TcpPeerLink link;
    private final BootstrapEndpoint bootstrapEndpoint;
    private @Nullable PeerKeys keys;

    /// By which the keys were looked at last.
    private @Nullable ClusterMembers lastCheckedMembers;

    /// The authority that lies in the data directory, if this process wrote it.
    private byte @Nullable [] storedCa;

    /// Of the last attempt to renew them; empty if it succeeded.
    private String lastFailure = "";

    NodeKeyManager(Platform platform, TcpPeerLink link, BootstrapEndpoint bootstrapEndpoint) {
        this.platform = platform;
        this.link = link;
        this.bootstrapEndpoint = bootstrapEndpoint;
    }

    /// Whether the node is certified by its cluster.
    synchronized boolean hasKeys() {
        return keys != null;
    }

    /// Takes what is in the data directory, if there is something.
    synchronized void load() throws IOException {
        PeerKeys found = PeerKeys.read(platform.disk());
        if (found != null) {
            activate(found);
            keys = found;
        }
    }

    /// Of the authority that certified this node; empty if none did.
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
        link.enableTls(newKeys);
    }

    /// For who has no cluster yet and is to be asked all the same: keys that nobody trusts, and that are not kept.
    synchronized void ensureTemporaryKeys() throws IOException {
        if (keys == null) {
            try {
                activate(ClusterCa.create("", now()).issueKeys("", 0, now()));
            } catch (GeneralSecurityException e) {
                throw new IOException("Cannot create a certificate: " + e.getMessage(), e);
            }
        }
    }

    /// A first certificate of the cluster; one that is there stays.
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

    /// When the certificate ends unless it is renewed; null if there is none.
    synchronized @Nullable Instant certificateExpiry() {
        return keys == null ? null : keys.certificate().getNotAfter().toInstant();
    }

    /// Whether the authority itself ends soon, so that the cluster needs another one.
    synchronized boolean isCaExpiring() {
        return keys != null && ClusterCa.needsRotation(keys.authority(), now());
    }

    /// Fingerprints of the authorities whose certificates this node takes; the first one certified it.
    synchronized List<String> trustedCas() {
        PeerKeys current = keys;
        List<String> all = new ArrayList<>();
        if (current != null) {
            all.add(ClusterCa.fingerprintHex(current.authority()));
            current.others().forEach(other -> all.add(ClusterCa.fingerprintHex(other)));
        }
        return all;
    }

    /// Replaces the certificate before it ends, or if the cluster has another authority; makes one if this node lost its own.
    synchronized void renew(ClusterMembers members, RaftGroups groups) {
        PeerKeys current = keys;
        boolean due = current != null && ClusterCa.needsRenewal(current, now());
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
            // Tried again with each look, and told once.
            if (!lastFailure.equals(e.toString())) {
                lastFailure = e.toString();
                LOG.warn(
                        "Cannot renew this node's peer certificate, valid until {}: {}",
                        certificateExpiry(),
                        lastFailure);
            }
        }
    }

    /// @param encodedCa the authority of the cluster
    /// @param encodedOtherCa another one whose certificates are good, too
    private void syncWithCa(byte[] encodedCa, byte @Nullable [] encodedOtherCa, boolean due, RaftGroups groups)
            throws GeneralSecurityException, IOException {
        PeerKeys current = keys;
        ClusterCa ca = ClusterCa.decode(encodedCa);
        List<X509Certificate> others =
                encodedOtherCa == null ? List.of() : List.of(ClusterCa.decode(encodedOtherCa).certificate());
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

    /// The others do not hear this node, so it does not hear of `meta`.
    private void renewFromCaFile(PeerKeys current, RaftGroups groups)
            throws GeneralSecurityException, IOException {
        ClusterCa ca = CaFile.read(platform.disk());
        if (ca != null && ca.certificate().equals(current.authority())) {
            storeAndActivate(issueKeys(ca, groups).withOtherCas(current.others()));
        }
    }

    private PeerKeys issueKeys(ClusterCa ca, RaftGroups groups) throws GeneralSecurityException {
        LOG.info("Issued a new peer certificate for this node");
        return ca.issueKeys(groups.clusterId(), groups.nodeId(), now());
    }

    Instant now() {
        return Instant.ofEpochMilli(platform.clock().wallMs());
    }
}
