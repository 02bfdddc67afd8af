package io.mainstay.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Lists the subcommands of a command group, in the order of its help.
///
/// Replaces picocli's `subcommands` attribute, which introspects every subcommand at each start.
/// [CommandTree] builds only the invoked one, and adds the aliases of the standard verbs.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Subcommands {
    Class<?>[] value();
}
