/// Tests of the topics domain.
@NullMarked
package io.mainstay.topics;

import org.jspecify.annotations.NullMarked;
