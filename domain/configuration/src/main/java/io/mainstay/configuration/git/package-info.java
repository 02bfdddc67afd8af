/// Mirrors the files of a Git repository into documents, so that no read depends on the Git server.
/// Start at [io.mainstay.configuration.git.GitMirror].
@NullMarked
package io.mainstay.configuration.git;

import org.jspecify.annotations.NullMarked;
