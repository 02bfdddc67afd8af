/// Tests of the topics domain.
@NullMarked
package io.mainstay.log;

import org.jspecify.annotations.NullMarked;
