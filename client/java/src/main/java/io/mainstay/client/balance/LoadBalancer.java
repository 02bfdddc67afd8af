package io.mainstay.client.balance;

import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.ServiceView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Picks an instance of one service for each call. Thread-safe; picking is lock-free while no
/// instance is ejected.
///
/// Only instances that are UP are picked. A failing instance is ejected (see [Ejection]) and
/// readmitted after one successful call. If all instances are ejected, ejection is ignored, because
/// a call that may fail is better than no call.
///
/// ```java
/// LoadBalancer payments = LoadBalancer.of(client.subscribe("payments")::view, Policy.leastRequests());
/// Pick pick = payments.pick().orElseThrow();
/// ```
public final class LoadBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);

    private static final Member[] NONE = {};

    private final Supplier<ServiceView> views;
    private final Policy policy;
    private final String zone;
    private final Ejection rules;
    private final LongSupplier nanoTime;
    private volatile MemberSnapshot members = new MemberSnapshot(null, NONE, NONE);

    /// @param view the view that this snapshot was built from
    /// @param up all instances that are UP
    /// @param sameZone those of `up` that are in the caller's zone
    private record MemberSnapshot(
            @org.jspecify.annotations.Nullable ServiceView view, Member[] up, Member[] sameZone) {}

    private LoadBalancer(
            Supplier<ServiceView> views,
            Policy policy,
            String zone,
            Ejection rules,
            LongSupplier nanoTime) {
        this.views = views;
        this.policy = policy;
        this.zone = zone;
        this.rules = rules;
        this.nanoTime = nanoTime;
    }

    /// @param views supplies the current view, typically from a subscription
    public static LoadBalancer of(Supplier<ServiceView> views, Policy policy) {
        return new LoadBalancer(views, policy, "", Ejection.DEFAULT, System::nanoTime);
    }

    /// Returns a balancer that prefers instances in the given zone while at least half of them are
    /// not ejected. Below that, it uses all zones.
    public LoadBalancer zoneFirst(String localZone) {
        return new LoadBalancer(views, policy, localZone, rules, nanoTime);
    }

    public LoadBalancer ejecting(Ejection other) {
        return new LoadBalancer(views, policy, zone, other, nanoTime);
    }

    LoadBalancer withClock(LongSupplier clock) {
        return new LoadBalancer(views, policy, zone, rules, clock);
    }

    /// Like [#pick(String)], with an empty key.
    public Optional<Pick> pick() {
        return pick("");
    }

    /// Picks an instance for one call.
    ///
    /// @param key the affinity key; see [Policy]
    /// @return empty if no instance is UP
    public Optional<Pick> pick(String key) {
        MemberSnapshot now = members();
        if (now.up.length == 0) {
            return Optional.empty();
        }
        int ejected = countEjected(now.up);
        if (ejected == 0) {
            return Optional.of(pickFrom(now.sameZone.length > 0 ? now.sameZone : now.up, key));
        }
        long nanos = nanoTime.getAsLong();
        for (Member member : now.up) {
            if (member.ejected() && member.stats().tryStartTrial(nanos)) {
                return Optional.of(new Pick(this, member, true));
            }
        }
        Member[] sameZone = notEjected(now.sameZone);
        if (sameZone.length > 0 && sameZone.length * 2 >= now.sameZone.length) {
            return Optional.of(pickFrom(sameZone, key));
        }
        Member[] all = notEjected(now.up);
        return Optional.of(pickFrom(all.length > 0 ? all : now.up, key));
    }

    private Pick pickFrom(Member[] candidates, String key) {
        return new Pick(this, candidates[policy.choose(candidates, key)], false);
    }

    private static int countEjected(Member[] candidates) {
        int count = 0;
        for (Member member : candidates) {
            count += member.ejected() ? 1 : 0;
        }
        return count;
    }

    private static Member[] notEjected(Member[] candidates) {
        return Arrays.stream(candidates).filter(one -> !one.ejected()).toArray(Member[]::new);
    }

    void onFailure(Member member, Failure failure, boolean trial) {
        if (member.stats().onFailure(failure, trial, rules, nanoTime.getAsLong())) {
            LOG.info(
                    "Instance {}/{} is failing and was temporarily ejected from load balancing",
                    member.instance().service(),
                    member.instance().instanceId());
        }
    }

    private MemberSnapshot members() {
        ServiceView view = views.get();
        MemberSnapshot current = members;
        return current.view == view ? current : rebuildMembers();
    }

    private synchronized MemberSnapshot rebuildMembers() {
        ServiceView view = views.get();
        if (members.view == view) {
            return members;
        }
        Map<String, Member.CallStats> records = new HashMap<>();
        for (Member member : members.up) {
            records.put(identityOf(member.instance()), member.stats());
        }
        Member[] up =
                view.instances().stream()
                        .filter(one -> one.status() == InstanceStatus.UP)
                        .map(
                                one -> {
                                    Member.CallStats record = records.get(identityOf(one));
                                    return new Member(
                                            one, record == null ? new Member.CallStats() : record);
                                })
                        .toArray(Member[]::new);
        Member[] sameZone =
                zone.isEmpty()
                        ? NONE
                        : Arrays.stream(up)
                                .filter(one -> one.instance().zone().equals(zone))
                                .toArray(Member[]::new);
        MemberSnapshot rebuilt = new MemberSnapshot(view, up, sameZone);
        members = rebuilt;
        return rebuilt;
    }

    private static String identityOf(Instance instance) {
        return instance.instanceId() + " " + instance.host() + ":" + instance.callPort();
    }
}
