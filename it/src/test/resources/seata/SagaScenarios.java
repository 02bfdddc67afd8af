package fixture;

import org.apache.seata.saga.rm.SagaResourceManager;
import org.apache.seata.saga.rm.StateMachineEngineHolder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.stereotype.Component;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.rm.DefaultResourceManager;
import org.apache.seata.saga.engine.config.DbStateMachineConfig;
import org.apache.seata.saga.engine.impl.ProcessCtrlStateMachineEngine;

/**
 * Sagas of Seata's state machine engine with the steps A and B. The name of a saga selects how it
 * misbehaves, and each step is recorded in the table {@code events}.
 */
@Component("sagas")
public class SagaScenarios {

    /** The timeout for the next saga that this thread begins. */
    private final ThreadLocal<Integer> beginTimeoutMs = new ThreadLocal<>();

    private final ProcessCtrlStateMachineEngine engine = new ProcessCtrlStateMachineEngine();
    private final JdbcTemplate database;

    public SagaScenarios(ApplicationContext context, Environment settings) throws Exception {
        DataSource source = new DriverManagerDataSource(settings.getProperty("spring.datasource.url"));
        database = new JdbcTemplate(source);
        DbStateMachineConfig config =
                new DbStateMachineConfig() {
                    @Override
                    public int getTransOperationTimeout() {
                        Integer timeoutMs = beginTimeoutMs.get();
                        beginTimeoutMs.remove();
                        return timeoutMs == null ? super.getTransOperationTimeout() : timeoutMs;
                    }
                };
        config.setDataSource(source);
        config.setApplicationContext(context);
        config.setApplicationId(settings.getProperty("seata.application-id"));
        config.setTxServiceGroup(settings.getProperty("seata.tx-service-group"));
        config.setSagaBranchRegisterEnable(true);
        config.setResources(new String[] {"classpath*:saga-*.json"});

        // Seata 2.5 loads the io.seata variant, which never recognizes the strategy Forward.
        DefaultResourceManager.get();
        DefaultResourceManager.mockResourceManager(BranchType.SAGA, new SagaResourceManager());
        config.afterPropertiesSet();
        engine.setStateMachineConfig(config);
        new StateMachineEngineHolder().setStateMachineEngine(engine);
    }

    public String start(String saga) {
        Map<String, Object> input = new HashMap<>(Map.of("saga", saga));
        Runnable run =
                () -> {
                    if (saga.startsWith("hangs")) {
                        beginTimeoutMs.set(6_000);
                    }
                    engine.start(saga.endsWith("Forward") ? "Forward" : "Compensate", null, input);
                };
        new Thread(run).start();
        return "started";
    }

    /** Returns whether this is the first such event of the saga. */
    private boolean record(String saga, String event) {
        database.update(
                "insert into events (saga, event, xid) values (?, ?, ?)",
                saga,
                event,
                RootContext.getXID());
        String count = "select count(*) from events where saga = ? and event = ?";
        return database.queryForObject(count, Integer.class, saga, event) == 1;
    }

    public boolean execute(String saga, String step) throws InterruptedException {
        if (!record(saga, step) || step.equals("A") || saga.equals("succeeds")) {
            return true;
        }
        if (saga.startsWith("hangs")) {
            // The engine recovers a running saga only after its own timeout of 30 minutes.
            database.update(
                    "update seata_state_machine_inst set gmt_updated = '2020-01-01' where id = ?",
                    RootContext.getXID());
            database.update(
                    "update seata_state_inst set gmt_started = gmt_started - interval 2 day"
                            + " where machine_inst_id = ?",
                    RootContext.getXID());
            record(saga, "hang");
            new CountDownLatch(1).await();
        }
        throw saga.equals("failsUncaught")
                ? new UnsupportedOperationException(saga)
                : new IllegalStateException(saga);
    }

    public boolean compensate(String saga, String step) {
        if (record(saga, "undo" + step) && saga.equals("failsToCompensate") && step.equals("A")) {
            throw new IllegalStateException(saga);
        }
        return true;
    }
}
