package io.mainstay.access.api;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// The ports that require credentials. Immutable.
///
/// @param closed ports that require credentials
/// @param keptOpen ports that an operator opened by name; creating users does not close them
public record PortAuthPolicy(Set<AuthPort> closed, Set<AuthPort> keptOpen) {

    /// The initial policy, with every port open, as on a node without users.
    public static final PortAuthPolicy OPEN = new PortAuthPolicy(Set.of(), Set.of());

    public PortAuthPolicy {
        closed = copy(closed);
        keptOpen = copy(keptOpen);
    }

    private static Set<AuthPort> copy(Collection<AuthPort> ports) {
        EnumSet<AuthPort> copy = EnumSet.noneOf(AuthPort.class);
        copy.addAll(ports);
        return Collections.unmodifiableSet(copy);
    }

    /// Closes every port that was not opened by name. Used when a user other than a messaging-only
    /// one is created.
    public PortAuthPolicy closeAll() {
        return new PortAuthPolicy(EnumSet.complementOf(mutable(keptOpen)), keptOpen);
    }

    public PortAuthPolicy close(Collection<AuthPort> ports) {
        EnumSet<AuthPort> newClosed = mutable(closed);
        newClosed.addAll(ports);
        EnumSet<AuthPort> newKeptOpen = mutable(keptOpen);
        newKeptOpen.removeAll(ports);
        return new PortAuthPolicy(newClosed, newKeptOpen);
    }

    public PortAuthPolicy open(Collection<AuthPort> ports) {
        EnumSet<AuthPort> newClosed = mutable(closed);
        newClosed.removeAll(ports);
        EnumSet<AuthPort> newKeptOpen = mutable(keptOpen);
        newKeptOpen.addAll(ports);
        return new PortAuthPolicy(newClosed, newKeptOpen);
    }

    /// Opens every port after the last user is removed, because no client could authenticate.
    public PortAuthPolicy withoutUsers() {
        return new PortAuthPolicy(Set.of(), keptOpen);
    }

    private static EnumSet<AuthPort> mutable(Set<AuthPort> ports) {
        EnumSet<AuthPort> copy = EnumSet.noneOf(AuthPort.class);
        copy.addAll(ports);
        return copy;
    }
}
