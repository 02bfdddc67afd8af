package io.mainstay.transactions.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Terms;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// Reads what [TransactionWriter] wrote.
public final class TransactionReader extends FieldReader {

    public TransactionReader(ByteBuffer buffer) {
        super(buffer);
    }

    /// One of an enum's values, by its number on disk.
    public <E extends Enum<E>> E one(Class<E> type, ToIntFunction<E> numberOf) {
        long number = number();
        for (E value : type.getEnumConstants()) {
            if (numberOf.applyAsInt(value) == number) {
                return value;
            }
        }
        throw new Check.InvariantViolation("no %s has the number %d".formatted(type, number));
    }

    public Mode mode() {
        return one(Mode.class, Mode::number);
    }

    public Terms terms() {
        long timeoutMs = number();
        long requestMs = number();
        long retryMs = number();
        long longestRetryMs = number();
        long giveUpMs = number();
        int retryLimit = (int) number();
        long delayMs = number();
        SortedMap<String, String> headers = new TreeMap<>();
        for (int left = count(2); left > 0; left--) {
            headers.put(text(), text());
        }
        return new Terms(
                timeoutMs,
                requestMs,
                retryMs,
                longestRetryMs,
                giveUpMs,
                retryLimit,
                delayMs,
                headers);
    }

    public Leg leg() {
        return new Leg(
                text(),
                one(Leg.State.class, Leg.State::number),
                (int) number(),
                number(),
                number(),
                number(),
                text());
    }

    public Branch branch() {
        String id = text();
        String payload = text();
        List<Integer> after = new ArrayList<>();
        for (int left = count(1); left > 0; left--) {
            after.add((int) number());
        }
        return new Branch(id, payload, after, leg(), leg());
    }

    public List<Branch> branches() {
        List<Branch> branches = new ArrayList<>();
        for (int left = count(10); left > 0; left--) {
            branches.add(branch());
        }
        return branches;
    }

    Draft draft() {
        return new Draft(text(), mode(), terms(), text(), text(), text(), branches());
    }
}
