package io.mainstay.kernel.table;

import io.mainstay.common.table.Tables;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ServiceRuntime;

import java.util.List;

/// Provides [Tables] to the heads and to the domains that start later.
public final class TablesDomain implements Domain {

    private final DomainContext context;
    private final TablesMachine machine = new TablesMachine();

    public TablesDomain(DomainContext context) {
        this.context = context;
    }

    @Override
    public String name() {
        return "tables";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.kind() == GroupKind.META ? List.of(machine) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        ReadBarrier barrier =
                context.services()
                        .get(ServiceRuntime.class)
                        .readBarrier(ReadBarrier.WithoutQuorum.FAIL, groups.meta());
        context.services()
                .register(Tables.class, new TableService(groups.meta(), machine, barrier));
    }

    /// Rows are those of the backup. The domain that declares a table states what follows from that.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        // The runtime stops the barrier's timer.
    }
}
