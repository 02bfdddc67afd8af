package io.mainstay.spring;

import java.util.concurrent.locks.Lock;

/// A distributed lock with a fencing token.
public interface FencedLock extends Lock {

    /// Returns the fencing token, which increases each time the lock is granted. The protected
    /// resource should reject a token lower than one it has seen, because a paused process may
    /// believe that it still holds the lock.
    ///
    /// @throws IllegalMonitorStateException if the calling thread does not hold the lock
    long token();
}
