/// `mainstay document`: manages configuration documents, and copies them from Nacos. Start with
/// [DocumentCli].
@NullMarked
package io.mainstay.cli.document;

import org.jspecify.annotations.NullMarked;
