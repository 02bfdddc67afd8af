package io.mainstay.coordination.api;

/// A request for permits of a lock. The permit counts determine the kind of lock:
///
/// | | `permits` | `totalPermits` |
/// |---|---|---|
/// | mutex, write lock, leader election | [#ALL] | [#ALL] |
/// | read lock, group membership | 1 | [#ALL] |
/// | semaphore | 1 or more | the semaphore's size |
/// | barrier | [#BARRIER] | the number of parties |
///
/// @param session the owning session; the permits are released when it ends
/// @param name the lock's name
/// @param holder distinguishes the requests of one session; repeating a request is idempotent
/// @param totalPermits the lock's capacity, on which all concurrent users must agree
/// @param data visible to other clients, for example the leader's address
public record LockRequest(
        long session, String name, String holder, int permits, int totalPermits, String data) {

    /// An unlimited number of permits.
    public static final int ALL = Integer.MAX_VALUE;

    /// A value of `permits` that marks a barrier. The parties wait until all have arrived, and are
    /// then granted in one step with one token. Later arrivals wait until these parties have
    /// released.
    public static final int BARRIER = 0;

    /// Max length of a lock name or holder name.
    public static final int MAX_NAME_CHARS = 200;

    public static final int MAX_DATA_CHARS = 4_096;

    public boolean isValid() {
        return permits >= BARRIER
                && permits <= totalPermits
                && totalPermits >= 1
                && isValidName(name)
                && isValidName(holder)
                && data.length() <= MAX_DATA_CHARS;
    }

    /// Returns whether the string is a valid name for a lock, holder or counter.
    public static boolean isValidName(String name) {
        return !name.isBlank()
                && name.length() <= MAX_NAME_CHARS
                && name.chars().noneMatch(Character::isISOControl);
    }
}
