/// Serves documents on one node: validation, read barriers and listeners. Start at `DocumentService`.
@NullMarked
package io.mainstay.configuration.service;

import org.jspecify.annotations.NullMarked;
