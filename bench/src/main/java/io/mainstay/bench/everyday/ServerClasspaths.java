package io.mainstay.bench.everyday;

import picocli.CommandLine.Option;

/// The hidden options with which `./mainstay bench` passes the programs that it has built.
public final class ServerClasspaths {
    @Option(names = "--java", required = true, hidden = true)
    public String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    public String mainstay = "";

    @Option(names = "--eureka-classpath", required = true, hidden = true)
    public String eureka = "";

    @Option(names = "--kafka-classpath", required = true, hidden = true)
    public String kafka = "";
}
