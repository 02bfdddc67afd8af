package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.Subcommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.util.List;
import java.util.Objects;

/// A standard verb of a [Resource]. It is both the declaration and the command that runs.
public abstract class ResourceVerb extends AdminCommand implements Subcommand {

    final Resource resource;
    private final String name;
    private final String description;
    private final String example;
    private @Nullable PositionalParamSpec key;
    private @Nullable OptionSpec vhost;

    ResourceVerb(Resource resource, String name, String description, String example) {
        this.resource = resource;
        this.name = name;
        this.description = description;
        this.example = example;
    }

    /// Returns the parts of the admin API that the verb uses, in the notation of `public-names.txt`, with `{}` for
    /// a path parameter. A test checks them against `openapi.yaml`.
    public abstract List<String> apiNames();

    /// Adds the verb's own parameters and options.
    abstract void declare(CommandSpec spec);

    @Override
    public final List<String> names() {
        return List.of(name);
    }

    @Override
    public final CommandLine build() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(this).name(name);
        spec.usageMessage()
                .description(description)
                .footerHeading("%nExamples:%n")
                .footer("  mainstay " + example);
        switch (resource.scope()) {
            case CLUSTER -> {}
            case NAMESPACE ->
                    spec.addMixin(
                            "namespace", CommandSpec.forAnnotatedObject(new NamespaceOption()));
            case VHOST, ALL_VHOSTS -> {
                vhost =
                        OptionSpec.builder("--vhost")
                                .paramLabel("NAME")
                                .type(String.class)
                                .initialValue("/")
                                .description("The virtual host (default: /).")
                                .build();
                spec.addOption(vhost);
            }
        }
        declare(spec);
        return new CommandLine(spec);
    }

    /// Adds the parameter with the resource's name.
    final void declareKey(CommandSpec spec) {
        key =
                PositionalParamSpec.builder()
                        .index("0")
                        .arity("1")
                        .required(true)
                        .type(String.class)
                        .paramLabel(resource.keyLabel())
                        .description(resource.keyDescription())
                        .build();
        spec.addPositional(key);
    }

    static OptionSpec flag(String option, String description) {
        return OptionSpec.builder(option)
                .type(boolean.class)
                .initialValue(false)
                .description(description)
                .build();
    }

    final String key() {
        return Objects.requireNonNull(key).getValue();
    }

    @Override
    protected final String scopeQuery() {
        return vhost == null ? "?" : "?vhost=" + AdminClient.encodeSegment(vhost.getValue());
    }

    final String listPath() {
        return resource.path() + query();
    }

    final String itemPath() {
        return resource.path() + "/" + AdminClient.encodeSegment(key()) + query();
    }

    private String query() {
        return resource.scope() == Resource.Scope.VHOST ? scopeQuery() : "";
    }

    final String listRoute() {
        return "route get /api/v1" + resource.path();
    }

    final String itemRoute(String method) {
        return "route " + method + " /api/v1" + resource.path() + "/{}";
    }
}
