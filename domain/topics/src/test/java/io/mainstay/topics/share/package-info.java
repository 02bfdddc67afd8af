@NullMarked
package io.mainstay.topics.share;

import org.jspecify.annotations.NullMarked;
