package io.mainstay.cli.resource;

import java.util.List;

/// Declares a resource of the admin API, from which its standard verbs are built.
///
/// @param noun names one in messages, such as `virtual host`
/// @param path the path of the list, below `/api/v1`; that of one resource adds its name
/// @param keyLabel the label of the parameter with that name
public record Resource(
        String noun, String path, Scope scope, String keyLabel, String keyDescription) {

    /// What the names are unique in, and the option that selects it.
    public enum Scope {
        CLUSTER,
        /// `--namespace`
        NAMESPACE,
        /// `--vhost`
        VHOST,
        /// Like [#CLUSTER], for released commands that accept `--vhost` like their neighbours.
        ALL_VHOSTS
    }

    public static Resource named(String noun, String path, Scope scope, String keyLabel) {
        return new Resource(noun, path, scope, keyLabel, "Name of the " + noun + ".");
    }

    public Resource withKey(String label, String description) {
        return new Resource(noun, path, scope, label, description);
    }

    public Resource in(Scope otherScope) {
        return new Resource(noun, path, otherScope, keyLabel, keyDescription);
    }

    /// @param example the command line, without `mainstay`
    /// @param columns each a field of the items, or `title=field`
    public ListVerb list(String description, String example, String... columns) {
        return new ListVerb(this, description, example, List.of(columns));
    }

    public ShowVerb show(String description, String example) {
        return new ShowVerb(this, description, example);
    }

    public WriteVerb create(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, true, description, example, fields);
    }

    public WriteVerb update(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, false, description, example, fields);
    }

    public DeleteVerb delete(String description, String example) {
        return new DeleteVerb(this, description, example);
    }
}
