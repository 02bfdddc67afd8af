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

import java.sql.PreparedStatement;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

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

        while (true) {
            // As in a container. After a failed `end`, ActiveMQ's session sends no more acks.
            try (XAConnection connection = broker.createXAConnection()) {
                process(connection, database, crash);
            } catch (Exception failure) {
                System.out.println("Transaction failed: " + failure);
            }
        }
    }

    private static void process(XAConnection connection, JdbcDataSource database, Crash crash)
            throws Exception {
        connection.start();
        XASession session = connection.createXASession();
        XAResource queues = new CrashingResource(session.getXAResource(), crash);
        MessageConsumer in = session.createConsumer(session.createQueue("in"));
        var out = session.createProducer(session.createQueue("out"));

        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        while (true) {
            // H2's connections are unusable after some rollbacks.
            var rows = database.getXAConnection();
            PreparedStatement insert =
                    rows.getConnection().prepareStatement("insert into processed values (?)");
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
            } finally {
                if (manager.getTransaction() != null) {
                    manager.rollback();
                }
                rows.close();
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

    private record CrashingResource(XAResource resource, Crash crash) implements XAResource {
        @Override
        public int prepare(Xid xid) throws XAException {
            int vote = resource.prepare(xid);
            haltIf(crash == Crash.AFTER_PREPARE);
            return vote;
        }

        @Override
        public void commit(Xid xid, boolean onePhase) throws XAException {
            haltIf(crash == Crash.BEFORE_COMMIT && !onePhase);
            resource.commit(xid, onePhase);
        }

        @Override
        public void start(Xid xid, int flags) throws XAException {
            resource.start(xid, flags);
        }

        @Override
        public void end(Xid xid, int flags) throws XAException {
            resource.end(xid, flags);
        }

        @Override
        public void rollback(Xid xid) throws XAException {
            resource.rollback(xid);
        }

        @Override
        public void forget(Xid xid) throws XAException {
            resource.forget(xid);
        }

        @Override
        public Xid[] recover(int flags) throws XAException {
            return resource.recover(flags);
        }

        @Override
        public int getTransactionTimeout() throws XAException {
            return resource.getTransactionTimeout();
        }

        @Override
        public boolean setTransactionTimeout(int seconds) throws XAException {
            return resource.setTransactionTimeout(seconds);
        }

        @Override
        public boolean isSameRM(XAResource other) throws XAException {
            return resource.isSameRM(other);
        }
    }

    private static void haltIf(boolean condition) {
        if (condition) {
            Runtime.getRuntime().halt(CRASH_EXIT_CODE);
        }
    }
}
