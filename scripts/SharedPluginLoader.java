import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Reuses the classes of Error Prone in all compilations of one Maven thread.
///
/// javac creates a class loader for its plugins in every compilation, so each of about a hundred
/// compilations would load, initialize and JIT-compile Error Prone again. The Maven profile `full`
/// names this class in javac's option `-XDprocloader`, and `scripts/test` puts it on the boot class
/// path. If the class is missing, javac uses its own loader and runs the same checks more slowly.
public final class SharedPluginLoader extends ClassLoader {

    /// One set for each thread, so that no plugin has to be thread-safe.
    private static final ThreadLocal<Map<String, ClassLoader>> BY_PATH =
            ThreadLocal.withInitial(HashMap::new);

    public SharedPluginLoader(URL[] path, ClassLoader parent) {
        super(
                BY_PATH.get()
                        .computeIfAbsent(
                                Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
    }
}
