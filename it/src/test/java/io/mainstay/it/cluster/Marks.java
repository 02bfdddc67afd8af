package io.mainstay.it.cluster;

import java.util.Set;

/// Parts of a [CheckedLoad#mark].
public final class Marks {

    private Marks() {}

    /// Returns an action that removes the elements that are added from now on.
    public static Runnable of(Set<?> growing) {
        Set<?> marked = Set.copyOf(growing);
        return () -> growing.retainAll(marked);
    }
}
