package io.mainstay.kernel.group;

/// Decides whether a [Feature] is enabled.
///
/// A service asks the cluster's gate, `DomainContext.placement()`, before it proposes a command. A
/// state machine never does, because its replicas learn the cluster's level at different offsets.
/// It uses the command's type, or the gate [at][#at] the level with which the command was written.
@FunctionalInterface
public interface FeatureGate {

    /// Returns the gate of a fixed [FormatLevel].
    static FeatureGate at(int formatLevel) {
        return () -> formatLevel;
    }

    int formatLevel();

    default boolean isEnabled(Feature feature) {
        return formatLevel() >= feature.level();
    }
}
