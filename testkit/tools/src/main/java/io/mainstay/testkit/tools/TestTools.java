package io.mainstay.testkit.tools;

import org.opentest4j.TestAbortedException;

import java.nio.file.Path;
import java.util.Optional;

/// Declares the external tools of a test. A missing tool skips the test, or fails it if
/// `MAINSTAY_CI` is `true`.
///
/// Give names as string literals, which `ToolDeclarationsTest` compares with the list. Call these
/// methods on the test's thread, and not from a static initializer or a retried condition: JUnit
/// must see the exception.
public final class TestTools {

    private TestTools() {}

    /// Returns the path of a tool of `scripts/test-tools`.
    public static String require(String name) {
        ExternalTool tool = ExternalTool.named(name);
        Optional<Path> path = tool.find(System.getenv());
        requireThat(path.isPresent(), name + " is not installed (" + tool.installCommand() + ")");
        return path.orElseThrow().toString();
    }

    /// Declares the tools that a script or another tool runs.
    public static void requireAll(String... names) {
        for (String name : names) {
            require(name);
        }
    }

    /// Returns the path of a Python that can import these modules.
    public static String requirePython(String... modules) {
        for (String module : modules) {
            require("python:" + module);
        }
        return require("python3");
    }

    /// Returns whether the tools are installed, for a test that is also useful without them. In CI,
    /// a missing one still fails the test.
    public static boolean areInstalled(String... names) {
        try {
            requireAll(names);
            return true;
        } catch (TestAbortedException missing) {
            return false;
        }
    }

    /// Treats another prerequisite that CI always meets, such as being root, like a tool.
    ///
    /// @param problem the message if the prerequisite is not met
    public static void requireThat(boolean isMet, String problem) {
        if (isMet) {
            return;
        }
        if ("true".equals(System.getenv("MAINSTAY_CI"))) {
            throw new AssertionError(problem);
        }
        throw new TestAbortedException(problem);
    }
}
