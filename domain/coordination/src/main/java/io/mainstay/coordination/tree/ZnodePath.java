package io.mainstay.coordination.tree;

/// Validates and splits znode paths by ZooKeeper's rules.
public final class ZnodePath {

    public static final String ROOT = "/";

    /// The subtree that the server maintains. This znode cannot be deleted.
    public static final String SYSTEM = "/zookeeper";

    public static final String CONFIG = "/zookeeper/config";
    public static final String QUOTA = "/zookeeper/quota";

    private ZnodePath() {}

    /// Returns whether the path is absolute and has no empty or relative segments and no characters
    /// that clients reject.
    public static boolean isValid(String path) {
        if (path.isEmpty() || path.charAt(0) != '/') {
            return false;
        }
        if (path.length() == 1) {
            return true;
        }
        for (int start = 1; start <= path.length(); ) {
            int end = path.indexOf('/', start);
            end = end < 0 ? path.length() : end;
            if (!isValidName(path, start, end)) {
                return false;
            }
            start = end + 1;
        }
        return true;
    }

    private static boolean isValidName(String path, int start, int end) {
        int length = end - start;
        if (length == 0
                || path.charAt(start) == '.'
                        && (length == 1 || length == 2 && path.charAt(start + 1) == '.')) {
            return false;
        }
        for (int i = start; i < end; i++) {
            char c = path.charAt(i);
            if (c <= '\u001f'
                    || c >= '\u007f' && c <= '\u009f'
                    || c >= '\ud800' && c <= '\uf8ff'
                    || c >= '\ufff0') {
                return false;
            }
        }
        return true;
    }

    /// Returns whether a client may request the deletion: the znode has a parent and is not a
    /// system znode.
    public static boolean isDeletable(String path) {
        return path.indexOf('/') >= 0
                && path.indexOf('\0') < 0
                && !path.equals(ROOT)
                && !path.equals(SYSTEM)
                && !path.equals(CONFIG)
                && !path.equals(QUOTA);
    }

    /// Returns the parent's path, which is the root for `/a`.
    ///
    /// @param path a valid path other than the root
    public static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? ROOT : path.substring(0, slash);
    }

    /// Returns the last segment.
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /// The path of a child.
    public static String child(String parent, String name) {
        return parent.length() == 1 ? ROOT + name : parent + "/" + name;
    }
}
