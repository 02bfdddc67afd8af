/// Read-only HTTP APIs of other configuration servers, on the documents of `domain/configuration`.
/// This package has what `spring` and `apollo` share. Start at `ConfigListener`.
@NullMarked
package io.mainstay.head.config;

import org.jspecify.annotations.NullMarked;
