/// The immutable state of all documents, which reads and snapshots share. Start at `DocumentView`.
@NullMarked
package io.mainstay.configuration.view;

import org.jspecify.annotations.NullMarked;
