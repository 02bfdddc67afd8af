package io.mainstay.access.api;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// Which ports ask for credentials. Immutable.
///
/// @param closed those that do
/// @param keptOpen those that somebody opened by name: new users do not close them
public record PortAuthPolicy(Set<AuthPort> closed, Set<AuthPort> keptOpen) {

    /// As a node begins, and as it is without users.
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

    /// After a user was made who is not one of messaging only: the whole node, but for what was opened by name.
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

    /// After the last user went: nobody could show credentials any more.
    public PortAuthPolicy withoutUsers() {
        return new PortAuthPolicy(Set.of(), keptOpen);
    }

    private static EnumSet<AuthPort> mutable(Set<AuthPort> ports) {
        EnumSet<AuthPort> copy = EnumSet.noneOf(AuthPort.class);
        copy.addAll(ports);
        return copy;
    }
}
