package io.mainstay.cli.resource;

import java.util.List;

/// Declares a resource of the admin API, from which its standard verbs are built.
///
/// In the messages of a resource and its verbs, `{field}` stands for the value of a key or an option.
/// A flag stands for its field's name and a space if it is set, and otherwise for nothing.
///
/// @param subject names one resource in messages, such as `virtual host {name}`
/// @param path the path of the list, below `/api/v1`. For that of one resource, each key replaces a
///     `{}` or is appended.
/// @param isFoundInList whether the admin API has no route to get one resource
public record Resource(
        String subject, String path, Scope scope, List<Key> keys, boolean isFoundInList) {

    /// What the names are unique in, and the option that selects it.
    public enum Scope {
        CLUSTER,
        /// `--namespace`
        NAMESPACE,
        /// `-n` or `--namespace`, as in all commands of the service registry.
        REGISTRY_NAMESPACE,
        /// `--vhost`
        VHOST,
        /// Like [#CLUSTER], for released commands that accept `--vhost` like their neighbours.
        ALL_VHOSTS
    }

    /// A parameter that identifies a resource.
    ///
    /// @param field the field that has its value in the items of the list
    public record Key(String label, String field, String description) {}

    /// Declares a resource whose key is its field `name`.
    public static Resource named(String noun, String path, Scope scope, String keyLabel) {
        return keyed(
                noun + " {name}",
                path,
                scope,
                new Key(keyLabel, "name", "Name of the " + noun + "."));
    }

    public static Resource keyed(String subject, String path, Scope scope, Key... keys) {
        return new Resource(subject, path, scope, List.of(keys), false);
    }

    /// Declares a list whose items have no path of their own.
    public static Resource at(String path, Scope scope) {
        return keyed("", path, scope);
    }

    public Resource withKey(Key key) {
        return new Resource(subject, path, scope, List.of(key), isFoundInList);
    }

    public Resource in(Scope otherScope) {
        return new Resource(subject, path, otherScope, keys, isFoundInList);
    }

    public Resource foundInList() {
        return new Resource(subject, path, scope, keys, true);
    }

    /// @param example the command line, without `mainstay`
    /// @param columns each a field of the items, or `title=field`
    public ListVerb list(String description, String example, String... columns) {
        return new ListVerb(this, description, example, List.of(columns));
    }

    public ShowVerb show(String description, String example) {
        return new ShowVerb(this, description, example);
    }

    /// Returns a `create` that fails if the resource exists.
    public WriteVerb create(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, WriteVerb.Mode.IF_ABSENT, description, example, fields);
    }

    /// Returns a `create` that leaves it to the node what happens to an existing resource.
    public WriteVerb put(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, WriteVerb.Mode.PUT, description, example, fields);
    }

    /// Like [#put], with a POST.
    public WriteVerb post(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, WriteVerb.Mode.POST, description, example, fields);
    }

    /// Returns an `update` that sends only its arguments, and fails if the resource does not exist.
    public WriteVerb putIfPresent(String description, String example, List<FieldOption> fields) {
        return new WriteVerb(this, WriteVerb.Mode.IF_PRESENT, description, example, fields);
    }

    /// Returns an `update` that merges its options into the current fields.
    public UpdateVerb update(String description, String example, List<FieldOption> fields) {
        return new UpdateVerb(this, description, example, fields);
    }

    /// Returns an `update` that always fails.
    ///
    /// @param description says what is fixed and what to do instead
    public ResourceVerb immutable(String description, String example) {
        return new ImmutableUpdateVerb(in(Scope.CLUSTER), description, example);
    }

    public DeleteVerb delete(String description, String example) {
        return new DeleteVerb(this, description, example);
    }
}
