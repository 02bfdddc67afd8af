package fixture;

import org.springframework.stereotype.Component;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextUtil;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.saga.rm.api.CompensationBusinessAction;

/** TCC actions and annotated sagas that add to their context. */
@Component("actions")
public class ActionScenarios {

    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    private final Points points;
    private final Coupons coupons;

    public ActionScenarios(Points points, Coupons coupons) {
        this.points = points;
        this.coupons = coupons;
    }

    private static boolean record(String event, BusinessActionContext context) {
        return EVENTS.add(context.getXid() + " " + event + ":" + context.getActionContext("added"));
    }

    @Component
    @LocalTCC
    public static class Points {
        @TwoPhaseBusinessAction(name = "points", commitMethod = "confirm", rollbackMethod = "cancel")
        public boolean reserve(String value) {
            return BusinessActionContextUtil.addContext("added", value);
        }

        public boolean confirm(BusinessActionContext context) {
            return record("confirm", context);
        }

        public boolean cancel(BusinessActionContext context) {
            return record("cancel", context);
        }
    }

    @Component
    @LocalTCC
    public static class Coupons {
        @CompensationBusinessAction(name = "coupons", compensationMethod = "compensate")
        public boolean redeem(String value) {
            return BusinessActionContextUtil.addContext("added", value);
        }

        public boolean compensate(BusinessActionContext context) {
            return record("compensate", context);
        }
    }

    public String tcc(String how) throws Exception {
        return AtScenarios.end(AtScenarios.begin(() -> points.reserve("seven")), how);
    }

    public String annotatedSaga(String how) throws Exception {
        return AtScenarios.end(AtScenarios.begin(() -> coupons.redeem("eight")), how);
    }

    /** Registers 600 branches of one transaction from 12 threads. */
    public String concurrentBranches(String how) throws Exception {
        String xid = AtScenarios.begin(() -> null);
        List<Callable<Boolean>> branches = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            String value = "b" + i;
            branches.add(
                    () -> {
                        RootContext.bind(xid);
                        return points.reserve(value);
                    });
        }
        ExecutorService threads = Executors.newFixedThreadPool(12);
        for (Future<Boolean> each : threads.invokeAll(branches)) {
            each.get();
        }
        threads.shutdown();
        return AtScenarios.end(xid, how);
    }

    /** Calls the second phase of a rollback, as a faulty coordinator would. */
    public String cancel(String xid) {
        return String.valueOf(points.cancel(new BusinessActionContext(xid, "1", Map.of())));
    }

    /** Lists the distinct second-phase calls of a transaction. */
    public String events(String xid) {
        return EVENTS.stream()
                .filter(event -> event.startsWith(xid + " "))
                .map(event -> event.substring(xid.length() + 1))
                .distinct()
                .toList()
                .toString();
    }
}
