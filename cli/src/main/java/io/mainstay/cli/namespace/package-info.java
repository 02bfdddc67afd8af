/// `mainstay namespace` and `mainstay team`: manage namespaces and their quotas, and set up teams.
/// Start with [NamespaceCli] and [CreateTeamCommand].
@NullMarked
package io.mainstay.cli.namespace;

import org.jspecify.annotations.NullMarked;
