package io.mainstay.kernel.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// A workload whose payloads are read again, some long after newer ones were released.
final class PayloadWorkload implements SimWorkload {

    private final int maxRetained;

    PayloadWorkload() {
        this(10);
    }

    PayloadWorkload(int maxRetained) {
        this.maxRetained = maxRetained;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        return List.of(new PayloadMachine());
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        int max = random.nextInt(8) == 0 ? 6_000 : 400;
        byte[] body = new byte[1 + random.nextInt(max)];
        random.nextBytes(body);
        ByteBuffer bytes = PayloadMachine.put(number, maxRetained, body);
        return new Command(MachineId.QUEUES, 1, bytes);
    }

    @Override
    public boolean repeatsCommands() {
        return false;
    }
}
