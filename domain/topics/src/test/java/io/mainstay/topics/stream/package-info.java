@NullMarked
package io.mainstay.topics.stream;

import org.jspecify.annotations.NullMarked;
