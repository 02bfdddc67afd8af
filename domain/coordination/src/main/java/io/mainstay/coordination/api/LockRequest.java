package io.mainstay.coordination.api;

/// A wish for permits of a lock. What kind of lock it is follows from the numbers:
///
/// | | `permits` | `totalPermits` |
/// |---|---|---|
/// | lock, writer, leader | [#ALL] | [#ALL] |
/// | reader, member of a group | 1 | [#ALL] |
/// | semaphore | 1 and up | how many there are |
/// | one who meets others | [#BARRIER] | how many have to come |
///
/// @param session whose end gives the permits back
/// @param name of the lock
/// @param holder tells wishes of one session apart; the same wish once more gets the same answer
/// @param totalPermits permits that the lock has; all who want it at one time must agree
/// @param data for others to see, for example where the leader listens
public record LockRequest(
        long session, String name, String holder, int permits, int totalPermits, String data) {

    /// No bound.
    public static final int ALL = Integer.MAX_VALUE;

    /// In place of permits: it gets nothing before all have come, and then with them, in one step and with one token. Who comes after them waits until they have gone.
    public static final int BARRIER = 0;

    /// Characters of a lock's or a holder's name.
    public static final int MAX_NAME_CHARS = 200;

    /// Characters of the data.
    public static final int MAX_DATA_CHARS = 4_096;

    /// Whether it can be asked at all.
    public boolean isValid() {
        return permits >= BARRIER
                && permits <= totalPermits
                && totalPermits >= 1
                && isValidName(name)
                && isValidName(holder)
                && data.length() <= MAX_DATA_CHARS;
    }

    /// Whether a lock, a holder or a counter can be called so.
    public static boolean isValidName(String name) {
        return !name.isBlank()
                && name.length() <= MAX_NAME_CHARS
                && name.chars().noneMatch(Character::isISOControl);
    }
}
