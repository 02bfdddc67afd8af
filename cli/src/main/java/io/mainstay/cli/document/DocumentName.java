package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.TextTable;

/// Identifies a document within a namespace.
record DocumentName(String group, String name) {

    static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /// Returns the path in the admin API.
    String path() {
        return "/documents/"
                + AdminClient.encodeSegment(group)
                + "/"
                + AdminClient.encodeSegment(name);
    }

    @Override
    public String toString() {
        return TextTable.text(group + "/" + name);
    }
}
