package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Selects the transactions of a list. All conditions must hold.
///
/// @param search a part of the gid, the note or a branch's address
/// @param fromMs the earliest creation time; `toMs` is the latest
/// @param dueAfterMs see [GlobalTransaction#dueMs]; exclusive
public record TransactionFilter(
        List<TransactionStatus> statuses,
        List<TransactionMode> modes,
        List<TransactionKind> kinds,
        State state,
        String search,
        long fromMs,
        long toMs,
        long dueAfterMs) {
    public static final TransactionFilter ALL =
            new TransactionFilter(
                    List.of(TransactionStatus.values()),
                    List.of(TransactionMode.values()),
                    List.of(TransactionKind.values()),
                    State.ANY,
                    "",
                    0,
                    Long.MAX_VALUE,
                    -1);

    /// The numbers are sent to other nodes.
    public enum State implements NumberedEnum {
        ANY(0),
        OPEN(1),
        STALLED(2),
        PARKED(3);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public TransactionFilter withStatus(Predicate<TransactionStatus> test) {
        return new TransactionFilter(
                statuses.stream().filter(test).toList(),
                modes,
                kinds,
                state,
                search,
                fromMs,
                toMs,
                dueAfterMs);
    }

    public TransactionFilter withMode(Predicate<TransactionMode> test) {
        return new TransactionFilter(
                statuses,
                modes.stream().filter(test).toList(),
                kinds,
                state,
                search,
                fromMs,
                toMs,
                dueAfterMs);
    }

    public TransactionFilter withKind(TransactionKind kind) {
        return new TransactionFilter(
                statuses, modes, List.of(kind), state, search, fromMs, toMs, dueAfterMs);
    }

    public TransactionFilter withState(State required) {
        return new TransactionFilter(
                statuses, modes, kinds, required, search, fromMs, toMs, dueAfterMs);
    }

    public TransactionFilter containing(String text) {
        return new TransactionFilter(statuses, modes, kinds, state, text, fromMs, toMs, dueAfterMs);
    }

    public TransactionFilter createdBetween(long firstMs, long lastMs) {
        return new TransactionFilter(
                statuses, modes, kinds, state, search, firstMs, lastMs, dueAfterMs);
    }

    public TransactionFilter dueAfter(long timeMs) {
        return new TransactionFilter(statuses, modes, kinds, state, search, fromMs, toMs, timeMs);
    }

    public boolean matches(GlobalTransaction each) {
        return each.createdMs() >= fromMs
                && each.createdMs() <= toMs
                && each.dueMs() > dueAfterMs
                && statuses.contains(each.status())
                && modes.contains(each.mode())
                && matchesState(each)
                && kinds.contains(TransactionKind.of(each))
                && matchesSearch(each, UnaryOperator.identity(), UnaryOperator.identity());
    }

    private boolean matchesState(GlobalTransaction each) {
        return switch (state) {
            case ANY -> true;
            case OPEN -> !each.hasEnded();
            case STALLED -> each.isStalled();
            case PARKED -> each.isParked();
        };
    }

    /// @param visible returns the part of an address that is searched
    /// @param visibleData likewise for custom data
    public boolean matchesSearch(
            GlobalTransaction each,
            UnaryOperator<String> visible,
            UnaryOperator<String> visibleData) {
        return each.gid().contains(search)
                || each.maskedNote(visibleData).contains(search)
                || each.branches().stream()
                        .anyMatch(
                                branch ->
                                        visible.apply(branch.forward().target()).contains(search)
                                                || visible.apply(branch.backward().target())
                                                        .contains(search));
    }
}
