@NullMarked
package io.mainstay.topics.compact;

import org.jspecify.annotations.NullMarked;
