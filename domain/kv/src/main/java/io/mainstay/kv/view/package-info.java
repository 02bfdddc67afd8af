/// The immutable state of the stores. Start at [io.mainstay.kv.view.KvView]. Byte arrays are shared
/// and never modified.
@NullMarked
package io.mainstay.kv.view;

import org.jspecify.annotations.NullMarked;
