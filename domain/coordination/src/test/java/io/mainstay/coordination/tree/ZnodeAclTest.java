package io.mainstay.coordination.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class ZnodeAclTest {

    private static final AclIdentity ANN = new AclIdentity("digest", "ann:hash");

    private static ZnodeAcl only(int permissions, String scheme, String id) {
        return new ZnodeAcl(List.of(new Acl(permissions, new AclIdentity(scheme, id))));
    }

    @Test
    void grantsPermissionsPerIdentity() {
        ZnodeAcl access = only(Acl.READ, "digest", "ann:hash");
        assertThat(access.allows(Acl.READ, List.of(ANN))).isTrue();
        assertThat(access.allows(Acl.WRITE, List.of(ANN))).isFalse();
        assertThat(access.allows(Acl.READ, List.of(new AclIdentity("digest", "ann:other"))))
                .isFalse();
        assertThat(access.allows(Acl.WRITE, List.of(AclIdentity.SUPER))).isTrue();
    }

    @Test
    void ipSchemeMatchesAddressRanges() {
        ZnodeAcl ten = only(Acl.ALL, "ip", "10.1.0.0/17");
        assertThat(ten.allows(Acl.READ, List.of(new AclIdentity("ip", "10.1.127.255")))).isTrue();
        assertThat(ten.allows(Acl.READ, List.of(new AclIdentity("ip", "10.1.128.0")))).isFalse();
        ZnodeAcl six = only(Acl.ALL, "ip", "fe80::/10");
        assertThat(six.allows(Acl.READ, List.of(new AclIdentity("ip", "fe80::1%eth0")))).isTrue();
        assertThat(six.allows(Acl.READ, List.of(new AclIdentity("ip", "fec0::1")))).isFalse();
        assertThat(six.allows(Acl.READ, List.of(new AclIdentity("ip", "10.1.1.1")))).isFalse();
    }

    @Test
    void authSchemeExpandsToClientIdentities() {
        List<Acl> wanted = List.of(new Acl(Acl.READ, new AclIdentity("auth", "")));
        assertThat(ZnodeAclResolver.resolve(wanted, List.of(new AclIdentity("ip", "::1"), ANN)))
                .isEqualTo(only(Acl.READ, "digest", "ann:hash"));
        assertThat(ZnodeAclResolver.resolve(wanted, List.of(new AclIdentity("ip", "::1"))))
                .isNull();
    }

    @Test
    void invalidIdentitiesAreRejected() {
        for (AclIdentity none :
                List.of(
                        new AclIdentity("world", "me"),
                        new AclIdentity("digest", "ann"),
                        new AclIdentity("ip", "10.0.0"),
                        new AclIdentity("ip", "10.0.0.0/33"),
                        new AclIdentity("ip", "1::2::3"),
                        new AclIdentity("ip", "300.1.1.1"),
                        new AclIdentity("magic", "x"))) {
            assertThat(ZnodeAclResolver.resolve(List.of(new Acl(1, none)), List.of(ANN)))
                    .as("%s", none)
                    .isNull();
        }
        assertThat(ZnodeAclResolver.resolve(List.of(), List.of(ANN))).isNull();
    }
}
