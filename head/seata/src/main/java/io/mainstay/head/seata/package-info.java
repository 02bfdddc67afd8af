/// Implements Seata's protocol: applications begin global transactions here with the Seata client,
/// and this node calls their branches. Start with [SeataHeadFactory]. [SeataRequest] decodes
/// requests, [SeataCalls] handles them, and [SeataBranchCaller] calls the branches.
///
/// ```
///  0     2   3        7        9      10           11           12        16
///  +-----+---+--------+--------+------+------------+------------+---------+-----...
///  |da da| 1 | length | header | type | serializer | compressor | id      | body
///  +-----+---+--------+--------+------+------------+------------+---------+-----...
/// ```
/// Big-endian. `length` is the size of the whole frame, and `header` the size of everything before
/// the body. A body is a message type code followed by its fields.
@NullMarked
package io.mainstay.head.seata;

import org.jspecify.annotations.NullMarked;
