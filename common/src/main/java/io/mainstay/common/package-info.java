/// Field codecs, names, limits and invariant checks. Depends only on the JDK. Start with [Check]
/// and [FieldWriter].
@NullMarked
package io.mainstay.common;

import org.jspecify.annotations.NullMarked;
