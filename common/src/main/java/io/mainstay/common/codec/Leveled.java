package io.mainstay.common.codec;

/// A record whose format level depends on its values in a way that [Since] cannot express.
public interface Leveled {

    /// Returns the lowest format level that can apply this value, or 0 if any can.
    int requiredLevel();
}
