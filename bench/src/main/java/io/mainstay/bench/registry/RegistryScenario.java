package io.mainstay.bench.registry;

import java.util.List;

/// One registry benchmark scenario. It measures all servers alternately and prints its own table.
interface RegistryScenario {

    /// Returns the name that `--only` accepts.
    String name();

    /// @param targets the servers, with the floor first if it is included; they keep the instances
    ///     that earlier scenarios registered
    /// @param rounds the number of rounds per server
    /// @throws InvalidRunException if a server responded incorrectly, which invalidates its results
    void run(List<RegistryTarget> targets, int rounds) throws Exception;

    static List<RegistryTarget> registries(List<RegistryTarget> targets) {
        return targets.stream().filter(RegistryTarget::isRegistry).toList();
    }

    /// Thrown when the results of a run are invalid.
    final class InvalidRunException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidRunException(String message) {
            super(message);
        }
    }
}
