/// Reads the files of a project for `mainstay migrate`: builds, Spring configuration, Compose files
/// and Nacos dumps. Nothing here writes a file or opens a connection. Start at `ProjectFiles`.
@NullMarked
package io.mainstay.server.migrate.project;

import org.jspecify.annotations.NullMarked;
