/// Builds the release packages from the build output: a tar archive, a Debian package and a
/// container image, all with the same files.
///
/// Start with [io.mainstay.packaging.Packager]. This package writes every format itself and needs
/// no tool except the JDK's `jlink`. Files that are packaged unchanged are in `program` and
/// `debian`, next to the Java sources.
@NullMarked
package io.mainstay.packaging;

import org.jspecify.annotations.NullMarked;
