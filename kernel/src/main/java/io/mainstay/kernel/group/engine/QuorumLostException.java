package io.mainstay.kernel.group.engine;

/// The cause of a fence whose rebuild makes the replica the only voter of its group.
public final class QuorumLostException extends Exception {
    private static final long serialVersionUID = 1;

    public QuorumLostException() {
        super("most voters were removed from the cluster", null, false, false);
    }
}
