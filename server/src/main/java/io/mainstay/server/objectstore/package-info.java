/// The S3 client, its settings, and the assembly of tiered storage. Start with [NodeTiering].
@NullMarked
package io.mainstay.server.objectstore;

import org.jspecify.annotations.NullMarked;
