package io.mainstay.client.lock;

/// A lock or semaphore permits, held until closed or lost.
public final class HeldLock implements AutoCloseable {

    private final LockSession session;
    private final String name;
    private final String holder;
    private final long token;

    HeldLock(LockSession session, String name, String holder, long token) {
        this.session = session;
        this.name = name;
        this.holder = holder;
        this.token = token;
    }

    /// Returns the fencing token, which increases each time the lock is granted. A paused process
    /// may believe that it still holds a lock that another process has acquired. The protected
    /// resource should therefore store the highest token it has seen and reject lower ones.
    public long token() {
        return token;
    }

    /// Returns false once the node has been unresponsive for so long that another client may hold
    /// the lock.
    public boolean isHeld() {
        return !session.isLost();
    }

    /// Runs the callback once when the lock is lost, on the session's heartbeat thread. Runs it
    /// immediately if the lock is already lost.
    public void onLost(Runnable callback) {
        session.onLost(callback);
    }

    /// Releases the lock, which passes to the next waiter.
    @Override
    public void close() {
        session.release(name, holder);
    }

    @Override
    public String toString() {
        return "lock " + name + " with token " + token;
    }
}
