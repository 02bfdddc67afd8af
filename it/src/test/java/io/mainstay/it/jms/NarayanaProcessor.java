package io.mainstay.it.jms;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.utils.UuidProcessId;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;

import jakarta.jms.MessageConsumer;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.transaction.TransactionManager;

import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.h2.jdbcx.JdbcDataSource;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.PreparedStatement;

import javax.transaction.xa.XAResource;

/// Moves messages from `in` to `out`, and inserts a row for each, in transactions of Narayana.
///
/// The arguments are the broker's URL, the database's URL and the [Crash].
public final class NarayanaProcessor {
    static final int CRASH_EXIT_CODE = 42;

    enum Crash {
        AFTER_PREPARE,
        BEFORE_COMMIT,
        NEVER
    }

    private NarayanaProcessor() {}

    public static void main(String[] arguments) throws Exception {
        var broker = new ActiveMQXAConnectionFactory(arguments[0]);
        broker.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
        broker.getRedeliveryPolicy().setMaximumRedeliveries(-1);
        var database = new JdbcDataSource();
        database.setURL(arguments[1]);
        Crash crash = Crash.valueOf(arguments[2]);
        configure();
        if (crash == Crash.NEVER) {
            startRecovery(
                    broker.createXAConnection().createXASession().getXAResource(),
                    database.getXAConnection().getXAResource());
        }

        XAConnection connection = broker.createXAConnection();
        connection.start();
        XASession session = connection.createXASession();
        XAResource queues = crashing(session.getXAResource(), crash);
        MessageConsumer in = session.createConsumer(session.createQueue("in"));
        var out = session.createProducer(session.createQueue("out"));
        var rows = database.getXAConnection();
        PreparedStatement insert =
                rows.getConnection().prepareStatement("insert into processed values (?)");
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        while (true) {
            manager.begin();
            try {
                if (manager.getTransaction().enlistResource(queues)
                        && in.receive(500) instanceof TextMessage message) {
                    if (!manager.getTransaction().enlistResource(rows.getXAResource())) {
                        throw new IllegalStateException("cannot enlist the database");
                    }
                    insert.setString(1, message.getText());
                    insert.executeUpdate();
                    out.send(session.createTextMessage(message.getText()));
                }
                manager.commit();
            } catch (Exception failure) {
                System.out.println("Transaction failed: " + failure);
                if (manager.getTransaction() != null) {
                    manager.rollback();
                }
            }
        }
    }

    /// Narayana opens no sockets, and recovers quickly.
    private static void configure() {
        arjPropertyManager
                .getCoreEnvironmentBean()
                .setProcessImplementationClassName(UuidProcessId.class.getName());
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        var recovery = recoveryPropertyManager.getRecoveryEnvironmentBean();
        recovery.setRecoveryListener(false);
        recovery.setRecoveryBackoffPeriod(1);
        recovery.setPeriodicRecoveryPeriod(1);
        jtaPropertyManager.getJTAEnvironmentBean().setOrphanSafetyInterval(1_000);
    }

    private static void startRecovery(XAResource... resources) {
        RecoveryManager.delayRecoveryManagerThread();
        RecoveryManager recovery = RecoveryManager.manager();
        XARecoveryModule.getRegisteredXARecoveryModule()
                .addXAResourceRecoveryHelper(
                        new XAResourceRecoveryHelper() {
                            @Override
                            public boolean initialise(String parameter) {
                                return true;
                            }

                            @Override
                            public XAResource[] getXAResources() {
                                return resources;
                            }
                        });
        recovery.startRecoveryManagerThread();
    }

    private static XAResource crashing(XAResource resource, Crash crash) {
        return (XAResource)
                Proxy.newProxyInstance(
                        NarayanaProcessor.class.getClassLoader(),
                        new Class<?>[] {XAResource.class},
                        (_, method, arguments) -> {
                            haltIf(
                                    crash == Crash.BEFORE_COMMIT
                                            && method.getName().equals("commit")
                                            && !(boolean) arguments[1]);
                            try {
                                Object result = method.invoke(resource, arguments);
                                haltIf(
                                        crash == Crash.AFTER_PREPARE
                                                && method.getName().equals("prepare"));
                                return result;
                            } catch (InvocationTargetException failure) {
                                throw failure.getCause();
                            }
                        });
    }

    private static void haltIf(boolean condition) {
        if (condition) {
            Runtime.getRuntime().halt(CRASH_EXIT_CODE);
        }
    }
}
