/// Declares stored and peer formats. The module `codegen` generates their codecs. Start with
/// [Encoded].
@NullMarked
package io.mainstay.common.codec;

import org.jspecify.annotations.NullMarked;
