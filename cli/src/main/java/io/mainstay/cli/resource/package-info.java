/// Builds the standard verbs of an admin API resource from a declaration. Start with [Resource].
@NullMarked
package io.mainstay.cli.resource;

import org.jspecify.annotations.NullMarked;
