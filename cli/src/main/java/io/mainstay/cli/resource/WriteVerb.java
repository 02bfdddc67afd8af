package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A verb whose request body consists of its arguments alone.
public final class WriteVerb extends ResourceVerb {

    enum Mode {
        IF_ABSENT,
        IF_PRESENT,
        PUT,
        POST
    }

    private final Mode mode;
    private final List<FieldOption> fields;
    private String message;
    private @Nullable CommandSpec declared;

    WriteVerb(
            Resource resource,
            Mode mode,
            String description,
            String example,
            List<FieldOption> fields) {
        super(resource, mode == Mode.IF_PRESENT ? "update" : "create", description, example);
        this.mode = mode;
        this.fields = fields;
        message = resource.subject() + (mode == Mode.IF_PRESENT ? " updated" : " created");
    }

    /// Replaces the message of success.
    public WriteVerb printing(String newMessage) {
        message = newMessage;
        return this;
    }

    @Override
    public List<String> apiNames() {
        String route = itemRoute(mode == Mode.POST ? "post" : "put");
        List<String> names = routeNames(route);
        fields.forEach(each -> names.add(route + " request ." + each.field().split("\\.", 2)[0]));
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        declared = spec;
        declareKeys(spec);
        for (FieldOption field : fields) {
            declareField(spec, field);
        }
    }

    @Override
    protected int run(AdminClient client) {
        Object body = body();
        Object response =
                switch (mode) {
                    case IF_ABSENT ->
                            client.create(
                                    itemPath(), body, expand(resource.subject()), updateCommand());
                    case IF_PRESENT -> {
                        requireAny(fields);
                        yield ConditionalWriter.inAnyVersion(client, itemPath(), () -> find(client))
                                .update(_ -> body);
                    }
                    case PUT -> client.put(itemPath(), body);
                    case POST -> client.post(itemPath(), body);
                };
        printResult(response, expand(message));
        return ExitCode.OK;
    }

    private Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        for (FieldOption option : fields) {
            Object value = valueOf(option);
            if (value == null) {
                continue;
            }
            String[] path = option.field().split("\\.", 2);
            if (path.length > 1) {
                value =
                        UpdateSupport.mergeEntries(
                                body, path[0], Map.of(path[1], value), List.of());
            }
            body.put(path[0], value);
        }
        return body;
    }

    private String updateCommand() {
        String group = Objects.requireNonNull(declared).parent().qualifiedName();
        return group.substring(group.indexOf(' ') + 1) + " update";
    }
}
