/// `mainstay bench sweep`: many kinds of requests, each beside the peer of its protocol.
@NullMarked
package io.mainstay.bench.sweep;

import org.jspecify.annotations.NullMarked;
