/// Converts between AMQP 1.0 messages and the stored format that all protocols share.
///
/// The stored properties and body are authoritative. An `Envelope` adds the publisher's own encoding, which a delivery reuses for every field that still has the published value. Start at `MessageImporter` and `MessageExporter`.
@NullMarked
package io.mainstay.head.amqp10.message;

import org.jspecify.annotations.NullMarked;
