package io.mainstay.common;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// The health checks that the parts of a node contribute; available from [NodeServices].
/// Thread-safe.
///
/// The node runs all checks every two seconds on one thread, and sends the findings to the other
/// nodes. A check therefore reads only local state, and must not block. Its code is a public name:
/// it appears in the admin API and as a label of `mainstay_problem`.
public final class HealthChecks {

    /// @param problem what is wrong, without a final period
    /// @param advice what to do, in whole sentences
    /// @param subjects returns the affected objects; empty while there is no problem
    public record Registration(
            String code,
            boolean isNodeScoped,
            String problem,
            String advice,
            Supplier<List<String>> subjects) {}

    private final List<Registration> all = new CopyOnWriteArrayList<>();

    /// Adds a check of this node, such as of its files. Other nodes report it as
    /// `Node n2: <problem>: <subjects>`. See [Registration].
    public void addNodeCheck(
            String code, String problem, String advice, Supplier<List<String>> subjects) {
        all.add(new Registration(code, true, problem, advice, subjects));
    }

    /// Adds a check of replicated objects. The subjects of all nodes are merged into one problem, so
    /// only one node should return each, usually its leader. See [Registration].
    public void addClusterCheck(
            String code, String problem, String advice, Supplier<List<String>> subjects) {
        all.add(new Registration(code, false, problem, advice, subjects));
    }

    public List<Registration> all() {
        return List.copyOf(all);
    }

    /// Names an object of a namespace as a subject.
    public static String subject(String namespace, String name) {
        return namespace.equals(NamespaceName.DEFAULT)
                ? "'" + name + "'"
                : "'%s' in namespace '%s'".formatted(name, namespace);
    }
}
