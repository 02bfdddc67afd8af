package io.mainstay.configuration.api;

import java.util.concurrent.atomic.AtomicBoolean;

/// Admits one import of an archive at a time on a node. A small zip file can expand to 32 MiB, of
/// which the heap holds several copies until the write is applied. Thread-safe.
public final class DocumentImportPermit {
    public static final String BUSY =
            "Another import of documents is running on this node; retry later";

    private final AtomicBoolean isHeld = new AtomicBoolean();

    public boolean tryAcquire() {
        return isHeld.compareAndSet(false, true);
    }

    /// Call it before responding, so that the client's next import is admitted.
    public void release() {
        isHeld.set(false);
    }
}
