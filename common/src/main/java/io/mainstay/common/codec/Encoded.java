package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Declares that a record, a sealed interface or an enum is a format. The compiler generates its codec, which
/// [FieldCodec#of] returns. The types of its fields need no annotation.
///
/// | type | encoding |
/// |---|---|
/// | record | its [Tag] if it has one, then its components in order |
/// | sealed interface | the record that the value is; each needs a [Tag] |
/// | `byte`, `short`, `int`, `long`, a `NumberedEnum` | a varint |
/// | `boolean` | one byte |
/// | `String`, `byte[]`, `ByteBuffer` | the length and the bytes; a decoded buffer shares its bytes with the input |
/// | `UUID` | two varints |
/// | `List`, `long[]` | the count and the elements; a decoded list is immutable |
/// | `Set`, `Map` | the count and the elements in key order; a `SequencedMap` keeps its own order |
/// | a nullable `String` or `byte[]` | the length plus one, or 0 |
/// | any other nullable type | a flag, then the value |
///
/// [Since], [Appended], [Biased], [FieldOrder] and [CodedBy] describe the exceptions.
@Target(ElementType.TYPE)
public @interface Encoded {}
