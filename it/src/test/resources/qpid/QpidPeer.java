import org.apache.qpid.server.SystemLauncher;
import org.apache.qpid.server.model.SystemConfig;

import java.nio.file.Path;
import java.util.Map;

/// An in-memory Apache Qpid Broker-J, which QpidDifferentialTest launches from this source file.
/// The arguments are the port, the configuration file and a working directory.
class QpidPeer {

    public static void main(String[] arguments) throws Exception {
        System.setProperty("qpid.amqp_port", arguments[0]);
        new SystemLauncher()
                .startup(
                        Map.of(
                                SystemConfig.TYPE,
                                "Memory",
                                SystemConfig.INITIAL_CONFIGURATION_LOCATION,
                                Path.of(arguments[1]).toUri().toString(),
                                "startupLoggedToSystemOut",
                                "false",
                                SystemConfig.CONTEXT,
                                Map.of(
                                        "qpid.work_dir",
                                        arguments[2],
                                        "qpid.amqp_port",
                                        arguments[0])));
        System.out.println("ready");
        Thread.currentThread().join();
    }
}
