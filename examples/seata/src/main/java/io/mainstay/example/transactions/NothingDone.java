package io.mainstay.example.transactions;

import org.apache.seata.rm.tcc.api.BusinessActionContext;

import java.util.concurrent.atomic.LongAdder;

/// A TCC branch whose operations always succeed.
public class NothingDone implements Nothing {

    /// Branches that the coordinator has confirmed.
    static final LongAdder CONFIRMED = new LongAdder();

    @Override
    public boolean reserve(BusinessActionContext context) {
        return true;
    }

    @Override
    public boolean confirm(BusinessActionContext context) {
        CONFIRMED.increment();
        return true;
    }

    @Override
    public boolean cancel(BusinessActionContext context) {
        return true;
    }
}
