package io.mainstay.head.zookeeper;

import java.util.Set;

/// The clients that ACLs do not restrict.
///
/// @param digest `user:hash` of the super user of the scheme `digest`; empty if there is none
/// @param sasl names of SASL users
/// @param skipAcl whether every client is a super user, as with ZooKeeper's `skipACL`
record SuperUsers(String digest, Set<String> sasl, boolean skipAcl) {

    static final SuperUsers NONE = new SuperUsers("", Set.of(), false);
}
