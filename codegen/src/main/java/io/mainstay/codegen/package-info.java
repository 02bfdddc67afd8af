/// Generates the codecs of the types that are annotated with `@Encoded`, while they are compiled.
/// Start with [CodecProcessor].
@NullMarked
package io.mainstay.codegen;

import org.jspecify.annotations.NullMarked;
