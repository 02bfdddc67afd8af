package io.mainstay.configuration.api;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/// Recognizes the writes that Dubbo makes at startup. A name alone proves nothing, because an operator
/// can choose the same one.
final class DubboDocuments {
    private static final String JAVA_TYPE = "(?:[\\w$]++\\.)*+[A-Z][\\w$]*+";

    /// The name in the group `mapping`, whose documents list the applications that provide an interface.
    private static final Pattern MAPPING = Pattern.compile(JAVA_TYPE);

    /// `interface:version:group:side:application`, in a group that the application chooses.
    private static final Pattern INTERFACE =
            Pattern.compile(JAVA_TYPE + ":[^:]*:[^:]*:(?:provider|consumer)(?::[^:]+){1,2}");

    /// Dubbo stores an application's metadata in a group that is named after its digest.
    private static final Pattern REVISION = Pattern.compile("[0-9a-f]{32}");

    /// The names that Spring, Apollo and Nacos's clients load, and Dubbo's routing rules.
    private static final Pattern CONFIGURATION =
            Pattern.compile(
                    ".*\\.(ya?ml|properties|json|xml|txt|html|toml|conf|cfg|ini|configurators|migration|\\w+-router)");

    private static final Pattern APPLICATION_LIST =
            Pattern.compile("\\s*+[\\p{L}\\p{N}_.-]*+(?:\\s*+,\\s*+[\\p{L}\\p{N}_.-]*+)*+\\s*+");

    /// A parameter in the JSON that describes an interface.
    private static final Pattern SIDE = Pattern.compile("\"side\":\\s*+\"(?:provider|consumer)\"");

    private DubboDocuments() {}

    static boolean isName(DocumentKey key) {
        return !CONFIGURATION.matcher(key.name()).matches()
                && (isMapping(key)
                        || INTERFACE.matcher(key.name()).matches()
                        || REVISION.matcher(key.group()).matches());
    }

    /// Returns whether Dubbo could make this change. It rewrites only its own kind of content, and
    /// only appends to a mapping.
    ///
    /// @param before `null` if the document does not exist
    static boolean isUpdate(DocumentKey key, @Nullable String before, String after) {
        if (!isName(key) || !isContent(key, after)) {
            return false;
        }
        return before == null
                || (isMapping(key)
                        ? after.equals(before) || after.startsWith(before + ",")
                        : isContent(key, before));
    }

    private static boolean isMapping(DocumentKey key) {
        return key.group().equals("mapping") && MAPPING.matcher(key.name()).matches();
    }

    private static boolean isContent(DocumentKey key, String text) {
        if (isMapping(key)) {
            return APPLICATION_LIST.matcher(text).matches();
        }
        return text.startsWith("{")
                && (INTERFACE.matcher(key.name()).matches()
                        ? SIDE.matcher(text).find()
                        : text.contains("\"revision\":\"" + key.group() + "\""));
    }
}
