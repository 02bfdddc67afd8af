@NullMarked
package io.mainstay.topics.view;

import org.jspecify.annotations.NullMarked;
