package io.mainstay.gateway.file;

import io.mainstay.gateway.file.RouteFileReader.Diagnostic;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.script.GatewayScript;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the errors (problems) and warnings (notes) of one route file, and the line of each
/// route and clause (predicate or filter).
final class FileDiagnostics {

    private final Set<Diagnostic> problems = new LinkedHashSet<>();
    private final Set<Diagnostic> notes = new LinkedHashSet<>();
    private final Map<Object, Integer> lines = new IdentityHashMap<>();
    private long values;

    /// Aborts the binding of a file whose routes and clauses exceed [RouteFileLimits#MAX_VALUES].
    static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLargeException() {
            super(
                    "the routes and filters of the file count as more than %,d values%s"
                            .formatted(RouteFileLimits.MAX_VALUES, RouteFileLimits.ADVICE));
        }
    }

    /// Counts the objects created from the file, since one value may expand to many routes or
    /// filters.
    void count(long additional) {
        values += additional;
        if (values > RouteFileLimits.MAX_VALUES) {
            throw new TooLargeException();
        }
    }

    /// Records an error, which rejects the file.
    void problem(int line, String message) {
        problems.add(new Diagnostic(line, message));
    }

    void note(int line, String message) {
        notes.add(new Diagnostic(line, message));
    }

    /// Rejects the file for a key that may affect routing or access and is not implemented.
    void unsupported(PropertyNode property, String advice) {
        problem(property.line(), property.key() + " is not supported: " + advice);
    }

    /// Reports a key that affects neither routing nor access.
    void ignored(PropertyNode property) {
        note(property.line(), property.key() + " has no effect here");
    }

    /// Records the line of a route or clause, and returns that route or clause.
    <T> T recordLine(int line, T part) {
        count(part instanceof Clause clause ? Math.max(1, clause.args().size() / 2) : 2);
        if (part instanceof Clause clause) {
            // Validation compiles the scripts. A value stands for about 1 KiB of heap.
            count(GatewayScript.compiledBytes(clause) >> 10);
        }
        lines.put(part, line);
        return part;
    }

    /// Returns 0 for a part without a line.
    int line(Object part) {
        return lines.getOrDefault(part, 0);
    }

    List<Diagnostic> problems() {
        return sorted(problems);
    }

    List<Diagnostic> notes() {
        return sorted(notes);
    }

    private static List<Diagnostic> sorted(Set<Diagnostic> remarks) {
        return remarks.stream().sorted(Comparator.comparingInt(Diagnostic::line)).toList();
    }
}
