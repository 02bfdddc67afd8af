/// Configuration documents, as heads and other domains use them. Start at `Documents`.
///
/// Contents are secrets. No `toString` and no error message in this domain includes a content or its
/// MD5, from which a short password could be guessed.
@NullMarked
package io.mainstay.configuration.api;

import org.jspecify.annotations.NullMarked;
