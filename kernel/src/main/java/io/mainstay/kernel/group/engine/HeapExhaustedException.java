package io.mainstay.kernel.group.engine;

/// A snapshot does not fit in the heap beside the state that it replaces.
public final class HeapExhaustedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    HeapExhaustedException() {
        super(
                "the heap has no room for a snapshot beside the present state, which only a restart of the node drops");
    }
}
