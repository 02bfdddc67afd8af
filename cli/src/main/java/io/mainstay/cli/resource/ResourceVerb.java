package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.UpdateSupport;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A standard verb of a [Resource]. It is both the declaration and the command that runs.
public abstract class ResourceVerb extends AdminCommand implements Subcommand {

    final Resource resource;
    final String description;
    private List<String> names;
    private final List<String> examples = new ArrayList<>();
    private final List<FieldOption> queryOptions = new ArrayList<>();
    private final Map<String, ArgSpec> argumentsByField = new HashMap<>();
    private String idsTemplate = "";

    ResourceVerb(Resource resource, String name, String description, String example) {
        this.resource = resource;
        this.names = List.of(name);
        this.description = description;
        examples.add(example);
    }

    /// Replaces the verb's standard name with a name and its aliases.
    public final ResourceVerb named(String... newNames) {
        names = List.of(newNames);
        return this;
    }

    /// Adds a further example.
    public final ResourceVerb example(String example) {
        examples.add(example);
        return this;
    }

    /// Adds an option that sets a query parameter. If the resource is found in its list, the option
    /// must match too.
    public final ResourceVerb query(FieldOption option) {
        queryOptions.add(option);
        return this;
    }

    /// Completes the key `ID` from the list at this path, in which `{}` is the first key.
    public final ResourceVerb completingIdsFrom(String path) {
        idsTemplate = path;
        return this;
    }

    /// Returns the parts of the admin API that the verb uses, in the notation of `public-names.txt`, with `{}` for
    /// a path parameter. A test checks them against `openapi.yaml`.
    public abstract List<String> apiNames();

    /// Adds the verb's own parameters and options.
    abstract void declare(CommandSpec spec);

    @Override
    public final List<String> names() {
        return names;
    }

    @Override
    public final CommandLine build() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(this).name(names.getFirst());
        String[] footer = new String[examples.size()];
        for (int i = 0; i < footer.length; i++) {
            footer[i] = "  mainstay " + examples.get(i);
        }
        spec.usageMessage().description(description).footerHeading("%nExamples:%n").footer(footer);
        declareScope(spec);
        declare(spec);
        for (FieldOption option : queryOptions) {
            declareField(spec, option);
        }
        return new CommandLine(spec);
    }

    private void declareScope(CommandSpec spec) {
        switch (resource.scope()) {
            case CLUSTER -> {}
            case NAMESPACE ->
                    spec.addMixin(
                            "namespace", CommandSpec.forAnnotatedObject(new NamespaceOption()));
            case REGISTRY_NAMESPACE ->
                    add(
                            spec,
                            "namespace",
                            OptionSpec.builder("-n", "--namespace")
                                    .paramLabel("NAME")
                                    .type(String.class)
                                    .description("The namespace (default: your user's home).")
                                    .build());
            case VHOST, ALL_VHOSTS ->
                    add(
                            spec,
                            "vhost",
                            OptionSpec.builder("--vhost")
                                    .paramLabel("NAME")
                                    .type(String.class)
                                    .initialValue("/")
                                    .description("The virtual host (default: /).")
                                    .build());
        }
    }

    final void declareKeys(CommandSpec spec) {
        for (Key key : resource.keys()) {
            declareField(
                    spec,
                    FieldOption.parameter(
                            key.label(), key.field(), String.class, key.description()));
        }
    }

    final void declareField(CommandSpec spec, FieldOption option) {
        add(spec, option.field(), option.toSpec(spec.positionalParameters().size()));
    }

    private void add(CommandSpec spec, String field, ArgSpec argument) {
        if (argumentsByField.put(field, argument) != null) {
            throw new IllegalStateException("Two arguments set the field " + field);
        }
        spec.add(argument);
    }

    static void declareListOptions(CommandSpec spec) {
        spec.addMixin(ListOptions.NAME, CommandSpec.forAnnotatedObject(new ListOptions()));
    }

    /// Returns the value on the command line; `null` for an omitted option.
    final @Nullable Object parsed(String field) {
        return Objects.requireNonNull(argumentsByField.get(field), field).getValue();
    }

    final @Nullable Object valueOf(FieldOption option) {
        return option.convert(parsed(option.field()));
    }

    /// Fails with [ExitCode#USAGE] if all the options are omitted.
    final void requireAny(List<FieldOption> options) {
        List<String> omitted = new ArrayList<>();
        for (FieldOption option : options) {
            if (option.name().isEmpty() || isOnCommandLine(option.name())) {
                return;
            }
            omitted.add(option.name());
        }
        String last = omitted.removeLast();
        throw UpdateSupport.nothingToUpdate(
                omitted.isEmpty() ? last : String.join(", ", omitted) + " or " + last);
    }

    /// Replaces each `{field}` of a message, as [Resource] describes.
    final String expand(String message) {
        Matcher placeholder = Pattern.compile("\\{(\\w+)}").matcher(message);
        StringBuilder expanded = new StringBuilder();
        while (placeholder.find()) {
            String field = placeholder.group(1);
            Object value = parsed(field);
            String text = Objects.toString(value, "");
            if (value instanceof Boolean isSet) {
                text = isSet ? field + " " : "";
            }
            placeholder.appendReplacement(expanded, Matcher.quoteReplacement(text));
        }
        return placeholder.appendTail(expanded).toString();
    }

    /// Fails with [ExitCode#NOT_FOUND] if the resource does not exist.
    final @Nullable Object find(AdminClient client) {
        return resource.isFoundInList() ? findInList(client) : client.get(itemPath());
    }

    final ConditionalWriter writer(AdminClient client) {
        return ConditionalWriter.of(client, itemPath());
    }

    private Object findInList(AdminClient client) {
        return ListItemFinder.find(
                client.get(listPath()), expand(resource.subject()), this::isSelected);
    }

    private boolean isSelected(Object item) {
        Map<String, Object> expected = queryValues();
        for (Key key : resource.keys()) {
            expected.put(key.field(), String.valueOf(parsed(key.field())));
        }
        // Some lists span all virtual hosts.
        if (resource.scope() == Scope.VHOST && CliJson.member(item, "vhost") != null) {
            expected.put("vhost", String.valueOf(parsed("vhost")));
        }
        return item instanceof Map<?, ?> fields
                && fields.entrySet().containsAll(expected.entrySet());
    }

    @Override
    protected final String scopeQuery() {
        return switch (resource.scope()) {
            case CLUSTER, NAMESPACE -> "?";
            case REGISTRY_NAMESPACE ->
                    parsed("namespace") == null ? "?" : "?namespace=" + encoded("namespace");
            case VHOST, ALL_VHOSTS -> "?vhost=" + encoded("vhost");
        };
    }

    @Override
    protected final String idsPath() {
        return idsTemplate.isEmpty()
                ? ""
                : idsTemplate.replace("{}", encoded(resource.keys().getFirst().field()))
                        + scopeQuery();
    }

    private String encoded(String field) {
        return AdminClient.encodeSegment(String.valueOf(parsed(field)));
    }

    final String listPath() {
        return resource.path() + queryString();
    }

    final String pagePath(String cursor, int pageSize) {
        return listPath()
                + (queryString().isEmpty() ? "?" : "&")
                + "pageSize="
                + pageSize
                + "&cursor="
                + AdminClient.encodeSegment(cursor);
    }

    final String itemPath() {
        StringBuilder path = new StringBuilder(itemTemplate());
        for (Key key : resource.keys()) {
            int start = path.indexOf("{}");
            path.replace(start, start + 2, encoded(key.field()));
        }
        return path + queryString();
    }

    private String itemTemplate() {
        int keysInPath = resource.path().split("\\{", -1).length - 1;
        return resource.path() + "/{}".repeat(resource.keys().size() - keysInPath);
    }

    final Map<String, Object> queryValues() {
        Map<String, Object> values = new LinkedHashMap<>();
        for (FieldOption option : queryOptions) {
            Object value = valueOf(option);
            if (value != null) {
                values.put(option.field(), value);
            }
        }
        return values;
    }

    private String queryString() {
        StringBuilder query =
                new StringBuilder(resource.scope() == Scope.ALL_VHOSTS ? "?" : scopeQuery());
        for (Map.Entry<String, Object> parameter : queryValues().entrySet()) {
            query.append(query.length() > 1 ? "&" : "")
                    .append(parameter.getKey())
                    .append('=')
                    .append(AdminClient.encodeSegment(parameter.getValue().toString()));
        }
        return query.length() > 1 ? query.toString() : "";
    }

    final String listRoute() {
        return "route get /api/v1" + resource.path();
    }

    final String itemRoute(String method) {
        return "route " + method + " /api/v1" + itemTemplate();
    }

    /// Returns the [#apiNames] of a route and of the verb's query parameters.
    final List<String> routeNames(String route) {
        List<String> used = new ArrayList<>(List.of(route));
        queryOptions.forEach(option -> used.add(route + " query " + option.field()));
        return used;
    }
}
