package io.mainstay.bench;

import io.mainstay.bench.amqp.AmqpBench;
import io.mainstay.bench.amqp.ProtocolBench;
import io.mainstay.bench.coordination.CoordinationBench;
import io.mainstay.bench.everyday.EverydayBench;
import io.mainstay.bench.gateway.GatewayBench;
import io.mainstay.bench.kernel.KernelBench;
import io.mainstay.bench.kv.ConsulBench;
import io.mainstay.bench.kv.EtcdBench;
import io.mainstay.bench.log.KafkaBench;
import io.mainstay.bench.log.StorageBench;
import io.mainstay.bench.mqtt.MqttBench;
import io.mainstay.bench.nacos.NacosBench;
import io.mainstay.bench.process.CpuSteal;
import io.mainstay.bench.redis.RedisBench;
import io.mainstay.bench.registry.ClusterBench;
import io.mainstay.bench.registry.HeartbeatScaleBench;
import io.mainstay.bench.registry.RegistryBench;
import io.mainstay.bench.rocketmq.RocketMqBench;
import io.mainstay.bench.scale.ScaleBench;
import io.mainstay.bench.sweep.SweepBench;
import io.mainstay.bench.threads.StandbyBench;
import io.mainstay.bench.threads.ThreadsBench;
import io.mainstay.bench.transactions.TransactionBench;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.util.Optional;

/// Entry point of `./mainstay bench`. Each subcommand compares Mainstay with a peer product or with
/// a lower bound, alternately within one run on this machine.
@Command(
        name = "mainstay bench",
        description =
                "Benchmark Mainstay against comparable products and against minimal baseline servers.",
        mixinStandardHelpOptions = true,
        subcommands = {
            EverydayBench.class,
            SweepBench.class,
            RegistryBench.class,
            ClusterBench.class,
            ScaleBench.class,
            ThreadsBench.class,
            StandbyBench.class,
            HeartbeatScaleBench.class,
            AmqpBench.class,
            ProtocolBench.class,
            CoordinationBench.class,
            GatewayBench.class,
            NacosBench.class,
            RedisBench.class,
            EtcdBench.class,
            ConsulBench.class,
            MqttBench.class,
            KafkaBench.class,
            RocketMqBench.class,
            StorageBench.class,
            KernelBench.class,
            TransactionBench.class
        })
public final class Bench {

    private Bench() {}

    public static void main(String[] args) {
        Optional<CpuSteal> before = CpuSteal.now();
        int code =
                new CommandLine(new Bench())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(args);
        before.flatMap(then -> CpuSteal.now().map(now -> now.percentSince(then)))
                .filter(percent -> percent > 0)
                .ifPresent(
                        percent ->
                                System.out.printf(
                                        "%nCPU steal: the hypervisor took %d %% of the requested CPU time%n",
                                        percent));
        System.exit(code);
    }
}
