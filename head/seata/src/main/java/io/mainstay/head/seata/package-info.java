/// Seata's protocol: applications with its client begin global transactions here, and this node
/// calls their branches. Start at [SeataHeadFactory]; what is asked is in [SeataRequest], what is
/// done about it in [SeataCalls], and the calls to branches in [SeataBranchCaller].
///
/// ```
///  0     2   3        7       9      10          11          12        16
///  +-----+---+--------+-------+------+-----------+-----------+---------+-----...
///  |da da| 1 | length | head  | type | serializer| compressor| id      | body
///  +-----+---+--------+-------+------+-----------+-----------+---------+-----...
/// ```
/// Big-endian. `length` is that of the whole frame, `head` that of what stands before the body. A
/// body is a number for its kind and its fields.
@NullMarked
package io.mainstay.head.seata;

import org.jspecify.annotations.NullMarked;
