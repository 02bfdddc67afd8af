/// Tests of `mainstay migrate`.
@NullMarked
package io.mainstay.it.migrate;

import org.jspecify.annotations.NullMarked;
