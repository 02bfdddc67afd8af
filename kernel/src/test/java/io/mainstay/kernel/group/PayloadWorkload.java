package io.mainstay.kernel.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// A workload whose payloads are read again, some long after newer ones were released.
final class PayloadWorkload implements SimWorkload {

    private static final int MAX_RETAINED = 10;

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        return List.of(new PayloadMachine());
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        int max = random.nextInt(8) == 0 ? 6_000 : 400;
        byte[] body = new byte[1 + random.nextInt(max)];
        random.nextBytes(body);
        ByteBuffer bytes = PayloadMachine.put(number, MAX_RETAINED, body);
        return new Command(MachineId.QUEUES, 1, bytes);
    }

    @Override
    public boolean repeatsCommands() {
        return false;
    }
}
