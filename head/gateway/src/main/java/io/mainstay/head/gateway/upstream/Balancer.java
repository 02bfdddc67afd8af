package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.filter.Balance;
import io.mainstay.gateway.filter.Url;
import io.mainstay.gateway.http.Request;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Chooses the instance that a request goes to, from the registry's view in this process: what is registered or gone counts from the next request on. Thread-safe.
///
/// One that fails is passed over while there are others.
public final class Balancer {

    /// Spreads turns evenly, whatever the weights are.
    private static final double GOLDEN = 0.6180339887498949;

    /// Spreads another choice evenly, independently of the first.
    private static final double PLASTIC = 0.7548776662466927;

    /// Clients may name some, where a route lets them.
    private static final int MOST_ADDRESSES = 10_000;

    /// The present view of a service; `null`: there is none.
    public interface Views {

        /// @param service in capitals
        @Nullable ServiceInstancesView of(String namespace, String service);
    }

    /// @param view `null` for a fixed list of servers
    /// @param weights sums from the first on
    /// @param sinceMs Unix time from which on each is up
    /// @param near those of the gateway's zone; `null`: there are none, or all are
    private record Targets(
            @Nullable ServiceInstancesView view,
            List<Backend> backends,
            long[] weights,
            boolean equal,
            long[] sinceMs,
            @Nullable Targets near) {

        long weight(int at) {
            return weights[at] - (at == 0 ? 0 : weights[at - 1]);
        }
    }

    private final Views registry;
    private final String zone;
    private final Clock clock;
    private final Map<String, Targets> services = new ConcurrentHashMap<>();
    private final Map<String, Backend> backends = new ConcurrentHashMap<>();
    private final Map<Url, Backend> addresses = new ConcurrentHashMap<>();
    private final AtomicInteger turn = new AtomicInteger();

    /// @param zone of the gateway; empty: nobody said
    public Balancer(Views registry, String zone, Clock clock) {
        this.registry = registry;
        this.zone = zone;
        this.clock = clock;
    }

    /// The place of an address, always the same for the same one.
    public Backend backend(String host, int port, boolean secure, boolean named) {
        String key = (secure ? "s" : "p") + (named ? "n" : "r") + port + "/" + host;
        Backend known = backends.get(key);
        return known != null
                ? known
                : backends.computeIfAbsent(key, _ -> new Backend(host, port, secure, named));
    }

    /// Where a request for `url` goes.
    ///
    /// @param tried those that have failed for this request
    /// @return `null`: no (other) instance is up
    public @Nullable Backend choose(Url url, Balance balance, Request request, Set<Backend> tried) {
        if (!url.scheme().equals("lb")) {
            Backend known = addresses.get(url);
            return known != null ? known : addressed(url);
        }
        Targets all = targets(url.host(), balance);
        if (all == null) {
            return null;
        }
        Targets near = balance.near() ? all.near : null;
        Targets targets = near != null && isWell(near, tried) ? near : all;
        return switch (balance.kind()) {
            case TURNS -> inTurn(targets, balance.slowStartMs(), tried);
            case LEAST_REQUESTS -> leastBusy(targets, balance.slowStartMs(), tried);
            case HASH -> {
                String key = balance.key() == null ? null : balance.key().apply(request);
                yield key == null
                        ? inTurn(targets, balance.slowStartMs(), tried)
                        : byKey(targets, key, tried);
            }
        };
    }

    /// All instances that are up and have not failed lately.
    public List<Backend> well(Url url, Balance balance) {
        long now = clock.nanoTime();
        Targets targets = url.scheme().equals("lb") ? targets(url.host(), balance) : null;
        List<Backend> all =
                url.scheme().startsWith("http")
                        ? List.of(addressed(url))
                        : targets == null ? List.of() : targets.backends;
        return all.stream().filter(one -> !one.isOut(now)).toList();
    }

    /// Whether one of them can be asked.
    private boolean isWell(Targets some, Set<Backend> tried) {
        long now = clock.nanoTime();
        return some.backends.stream().anyMatch(one -> !one.isOut(now) && !tried.contains(one));
    }

    /// Which part of its load an instance gets that has come up lately: 0.1 to 1.
    private double warmth(Targets targets, int at, long slowStartMs) {
        long ageMs = slowStartMs == 0 ? 0 : clock.wallMs() - targets.sinceMs[at];
        return ageMs >= slowStartMs ? 1 : Math.max(0.1, (double) ageMs / slowStartMs);
    }

    private Backend addressed(Url url) {
        if (addresses.size() > MOST_ADDRESSES) {
            addresses.clear();
            backends.clear();
        }
        Backend made = backend(url.host(), url.realPort(), url.secure(), url.named());
        addresses.put(url, made);
        return made;
    }

    /// Whether there is an instance that was not tried; an address of its own always counts.
    public boolean hasOther(Url url, Balance balance, Set<Backend> tried) {
        if (!url.scheme().equals("lb")) {
            return false;
        }
        Targets targets = targets(url.host(), balance);
        return targets != null && !tried.containsAll(targets.backends);
    }

    /// @param service in capitals
    public boolean isRegistered(String service) {
        return registry.of(InstanceKey.DEFAULT_NAMESPACE, service) != null;
    }

    private @Nullable Targets targets(String service, Balance balance) {
        if (!balance.servers().isEmpty()) {
            return listed(balance.servers());
        }
        String namespace = balance.namespace();
        ServiceInstancesView view = registry.of(namespace, service.toUpperCase(Locale.ROOT));
        // Names of services have no slash.
        String name =
                namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                        ? service
                        : namespace + "/" + service;
        name = balance.only().isEmpty() ? name : name + "?" + balance.only();
        if (view == null) {
            services.remove(name);
            return null;
        }
        Targets known = services.get(name);
        if (known == null || !sameView(known.view, view)) {
            known = made(view, balance.only());
            services.put(name, known);
        }
        return known.backends.isEmpty() ? null : known;
    }

    private Targets listed(List<Url> servers) {
        List<Backend> all = new ArrayList<>(servers.size());
        long[] sums = new long[servers.size()];
        for (int at = 0; at < sums.length; at++) {
            Backend known = addresses.get(servers.get(at));
            all.add(known != null ? known : addressed(servers.get(at)));
            sums[at] = at + 1;
        }
        return new Targets(null, all, sums, true, new long[sums.length], null);
    }

    @SuppressWarnings("ReferenceEquality") // each change makes a new view
    private static boolean sameView(@Nullable ServiceInstancesView one, ServiceInstancesView other) {
        return one == other;
    }

    private Targets made(ServiceInstancesView view, Map<String, String> only) {
        List<RegisteredInstance> up =
                view.instances().stream()
                        .filter(one -> one.status() == ServiceInstanceStatus.UP && one.weight() > 0)
                        .filter(one -> has(one, only))
                        .toList();
        List<RegisteredInstance> near =
                zone.isEmpty()
                        ? List.of()
                        : up.stream().filter(one -> one.zone().equals(zone)).toList();
        boolean some = !near.isEmpty() && near.size() < up.size();
        return made(view, up, some ? made(view, near, null) : null);
    }

    private static boolean has(RegisteredInstance instance, Map<String, String> only) {
        return only.entrySet().stream()
                .allMatch(
                        wanted ->
                                wanted.getValue().equals(instance.labels().get(wanted.getKey()))
                                        || wanted.getValue()
                                                .equals(instance.metadata().get(wanted.getKey())));
    }

    private Targets made(ServiceInstancesView view, List<RegisteredInstance> instances, @Nullable Targets near) {
        List<Backend> up = new ArrayList<>();
        long[] sums = new long[instances.size()];
        long[] sinceMs = new long[instances.size()];
        long sum = 0;
        boolean equal = true;
        for (int at = 0; at < sums.length; at++) {
            RegisteredInstance instance = instances.get(at);
            boolean secure = !instance.port().enabled() && instance.securePort().enabled();
            String host =
                    // A certificate names the host.
                    secure || instance.ip().isEmpty() ? instance.host() : instance.ip();
            int port = (secure ? instance.securePort() : instance.port()).number();
            up.add(backend(host, port, secure, false));
            equal &= instance.weight() == instances.getFirst().weight();
            sum += instance.weight();
            sums[at] = sum;
            sinceMs[at] = instance.upSinceMs();
        }
        return new Targets(view, List.copyOf(up), sums, equal, sinceMs, near);
    }

    private @Nullable Backend leastBusy(Targets targets, long slowStartMs, Set<Backend> tried) {
        List<Backend> all = targets.backends;
        int from = turn.getAndIncrement() & Integer.MAX_VALUE;
        long now = clock.nanoTime();
        Backend best = null;
        double least = Double.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            int at = (from + i) % all.size();
            Backend one = all.get(at);
            double weight = targets.weight(at) * warmth(targets, at, slowStartMs);
            // One that has failed lately comes behind all others.
            double busy = (one.running() + 1.0) / weight + (one.isOut(now) ? 1e9 : 0);
            if (busy < least && !tried.contains(one)) {
                best = one;
                least = busy;
            }
        }
        return best;
    }

    /// The instance that the key ranks highest: when one goes, only its own keys move.
    private @Nullable Backend byKey(Targets targets, String key, Set<Backend> tried) {
        long now = clock.nanoTime();
        Backend best = null;
        double highest = Double.NEGATIVE_INFINITY;
        for (int at = 0; at < targets.backends.size(); at++) {
            Backend one = targets.backends.get(at);
            long weight = targets.weight(at);
            double drawn = mixed(key.hashCode() * 31L + one.toString().hashCode());
            double rank = -weight / Math.log(drawn) - (one.isOut(now) ? 1e12 : 0);
            if (rank > highest && !tried.contains(one)) {
                best = one;
                highest = rank;
            }
        }
        return best;
    }

    /// Between 0 and 1, without a pattern in near numbers.
    private static double mixed(long number) {
        long mixed = (number ^ (number >>> 32)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return ((mixed ^ (mixed >>> 32)) >>> 11) * 0x1.0p-53 + 0x1.0p-54;
    }

    private @Nullable Backend inTurn(Targets targets, long slowStartMs, Set<Backend> tried) {
        List<Backend> all = targets.backends;
        int next = turn.getAndIncrement() & Integer.MAX_VALUE;
        int from = targets.equal ? next % all.size() : weighted(targets, next);
        long now = clock.nanoTime();
        Backend out = null;
        Backend cold = null;
        for (int i = 0; i < all.size(); i++) {
            int at = (from + i) % all.size();
            Backend one = all.get(at);
            if (tried.contains(one)) {
                continue;
            }
            if (one.isOut(now)) {
                out = out == null ? one : out;
            } else if (next * PLASTIC % 1 < warmth(targets, at, slowStartMs)) {
                return one;
            } else {
                cold = cold == null ? one : cold;
            }
        }
        // All that are left have failed lately: one of them is better than none.
        return cold == null ? out : cold;
    }

    private static int weighted(Targets targets, int next) {
        long[] sums = targets.weights;
        double drawn = (next * GOLDEN % 1) * sums[sums.length - 1];
        int at = 0;
        while (sums[at] <= drawn) {
            at++;
        }
        return at;
    }
}
