package io.mainstay.messaging.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.table.Table;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// An XA branch that has work and is not finished.
///
/// ```
/// IDLE ──► PREPARED ──► COMMITTED or ROLLED_BACK ──► removed
///   └────► FAILED, until the transaction manager asks
/// ```
///
/// @param name the [digest][XaId#digestIn] in hex
/// @param user only this user may change the branch
/// @param createdMs Unix time, for display
@Encoded
public record XaBranch(
        String name,
        String vhost,
        XaId xid,
        String user,
        long createdMs,
        State state,
        List<Part> parts)
        implements Table.Row {
    public static final Table<XaBranch> TABLE =
            Table.of(
                    1,
                    "XA branch",
                    new XaBranch(
                            nameOf(7),
                            "/",
                            new XaId(1, "0a", "0b"),
                            "orders",
                            1,
                            State.PREPARED,
                            List.of(new Part(2, 3, List.of(4, 5)))));

    public enum State implements NumberedEnum {
        /// Its work is stored. It fails if a connection that has a part closes.
        IDLE(0),
        PREPARED(1),
        COMMITTED(2),
        ROLLED_BACK(3),
        /// Rolled back by the server. It stays, so that no other connection begins it again.
        FAILED(4);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// The work between one `start` and `end`, which is a prepared transaction in each of `groups`.
    ///
    /// @param number random
    /// @param node the node of its connection
    public record Part(long number, int node, List<Integer> groups) {}

    public static String nameOf(long digest) {
        return HexFormat.of().toHexDigits(digest);
    }

    public XaBranch with(State next) {
        return new XaBranch(name, vhost, xid, user, createdMs, next, parts);
    }

    public XaBranch with(Part part) {
        return parts.contains(part)
                ? this
                : new XaBranch(
                        name,
                        vhost,
                        xid,
                        user,
                        createdMs,
                        state,
                        Stream.concat(parts.stream(), Stream.of(part)).toList());
    }
}
