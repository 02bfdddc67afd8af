package io.mainstay.kernel.group;

/// An exception that a test injects. The group is fenced and rebuilt, with no other effect.
final class InjectedFault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InjectedFault(String message) {
        super(message);
    }
}
