/// The replicated state machine of documents. `DocumentMachine` decides on commands, and
/// `DocumentTable` stores the versions.
@NullMarked
package io.mainstay.configuration.state;

import org.jspecify.annotations.NullMarked;
