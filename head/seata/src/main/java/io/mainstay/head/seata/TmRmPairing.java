package io.mainstay.head.seata;

import io.mainstay.access.api.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Admits resource managers (RMs) to a node that requires credentials. Thread-safe.
///
/// An application process has two connections to a node, and Seata's client sends its access key
/// only on that of its transaction manager (TM). Each open, authenticated TM connection therefore
/// admits one RM connection with the same host, application id and transaction service group.
///
/// If TMs of several namespaces have the same identity, an RM could belong to any of them, so none
/// is admitted. An RM is not kept beside a TM of another namespace either, even after its own TM has
/// disconnected.
final class TmRmPairing {

    record Identity(String host, String application, String group) {}

    // Open connections; no list is empty and no count is 0. Guarded by this object.
    private final Map<Identity, List<Principal>> tms = new HashMap<>();
    private final Map<Identity, Integer> rms = new HashMap<>();

    /// The namespaces of the open TMs; no set is empty. Changed under this object's lock.
    private final Map<Identity, Set<String>> namespaces = new ConcurrentHashMap<>();

    synchronized void addTm(Identity key, Principal user) {
        tms.computeIfAbsent(key, _ -> new ArrayList<>()).add(user);
        updateNamespaces(key);
    }

    synchronized void removeTm(Identity key, Principal user) {
        List<Principal> users = tms.get(key);
        if (users != null && users.remove(user) && users.isEmpty()) {
            tms.remove(key);
        }
        updateNamespaces(key);
    }

    private void updateNamespaces(Identity key) {
        List<Principal> users = tms.get(key);
        if (users == null) {
            namespaces.remove(key);
        } else {
            namespaces.put(key, Set.copyOf(users.stream().map(Principal::home).toList()));
        }
    }

    boolean isAmbiguous(Identity key) {
        return namespaces.getOrDefault(key, Set.of()).size() > 1;
    }

    /// Returns whether a TM with this identity is connected in a namespace other than this one.
    boolean hasTmOutside(String namespace, Identity key) {
        Set<String> found = namespaces.get(key);
        return found != null && (found.size() > 1 || !found.contains(namespace));
    }

    /// Returns the user that the RM acts as, or `null` if every authenticated TM with this key
    /// already has its RM.
    ///
    /// @param isValid whether the user of a TM is still authorized
    synchronized @Nullable Principal tryAddRm(Identity key, Predicate<Principal> isValid) {
        List<Principal> users = tms.getOrDefault(key, List.of());
        if (rms.getOrDefault(key, 0) >= users.size() || isAmbiguous(key)) {
            return null;
        }
        Principal user = users.reversed().stream().filter(isValid).findFirst().orElse(null);
        if (user != null) {
            rms.merge(key, 1, Integer::sum);
        }
        return user;
    }

    synchronized void removeRm(Identity key) {
        rms.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }
}
