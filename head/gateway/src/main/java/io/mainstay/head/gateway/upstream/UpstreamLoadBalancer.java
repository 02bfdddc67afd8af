package io.mainstay.head.gateway.upstream;

import io.mainstay.common.Result;
import io.mainstay.gateway.filter.InstanceSelection;
import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceSummary;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses the instance for a request from this process's view of the registry. A registration or
/// removal takes effect with the next request. Thread-safe.
///
/// An ejected instance is skipped while others are available.
public final class UpstreamLoadBalancer {

    /// Step of a low-discrepancy sequence, which spreads requests evenly for any weights.
    private static final double GOLDEN_RATIO_STEP = 0.6180339887498949;

    /// Step of a second, independent sequence, used for slow start.
    private static final double PLASTIC_RATIO_STEP = 0.7548776662466927;

    /// Bounds the address cache, because some routes let clients choose the target.
    private static final int MAX_ADDRESSES = 10_000;

    private static final WeakReference<@Nullable ServiceInstancesView> NO_VIEW =
            new WeakReference<>(null);

    /// Looks up the current view of a service, or `null` if it is not registered.
    public interface RegistryLookup {

        /// @param service the name in upper case
        @Nullable ServiceInstancesView of(String namespace, String service);

        default boolean mayExist(String namespace, String service) {
            return of(namespace, service) != null;
        }

        /// Returns null if [#of] has all instances, and otherwise the result of loading them.
        ///
        /// @param service in any case
        default @Nullable CompletableFuture<Result<Result.Empty>> load(
                String namespace, String service) {
            return null;
        }
    }

    /// The instances that can receive a service's requests.
    ///
    /// @param view weak, so that an idle route keeps no removed instances in the heap. Empty for a
    ///     fixed list of servers
    /// @param cumulativeWeights the running sum of the instances' weights
    /// @param upSinceMs the Unix time since which each instance is up
    /// @param sameZone the instances in the gateway's zone, or `null` if that is none or all of
    ///     them
    /// @param subsets the instances by label and value, for the labels that requests have selected by
    private record Candidates(
            WeakReference<@Nullable ServiceInstancesView> view,
            List<BackendInstance> backends,
            long[] cumulativeWeights,
            boolean equalWeights,
            long[] upSinceMs,
            @Nullable Candidates sameZone,
            Map<String, Map<String, Candidates>> subsets) {

        long weight(int index) {
            return cumulativeWeights[index] - (index == 0 ? 0 : cumulativeWeights[index - 1]);
        }
    }

    private final RegistryLookup registry;
    private final String zone;
    private final Clock clock;
    private final Map<String, Candidates> services = new ConcurrentHashMap<>();
    private final Map<String, BackendInstance> backends = new ConcurrentHashMap<>();
    private final Map<TargetUrl, BackendInstance> addresses = new ConcurrentHashMap<>();
    private final AtomicInteger counter = new AtomicInteger();

    /// The number of cached services and backends at which the unused ones are evicted.
    private volatile int evictionThreshold = MAX_ADDRESSES;

    /// @param zone the gateway's zone, or empty if not configured
    public UpstreamLoadBalancer(RegistryLookup registry, String zone, Clock clock) {
        this.registry = registry;
        this.zone = zone;
        this.clock = clock;
    }

    /// Returns the shared [BackendInstance] for an address.
    public BackendInstance backend(String host, int port, boolean secure, boolean configured) {
        String key = (secure ? "s" : "p") + (configured ? "n" : "r") + port + "/" + host;
        BackendInstance cached = backends.get(key);
        return cached != null
                ? cached
                : backends.computeIfAbsent(
                        key, _ -> new BackendInstance(host, port, secure, configured));
    }

    /// Returns null if this node knows the instances behind `url`, and otherwise the result of loading them.
    public @Nullable CompletableFuture<Result<Result.Empty>> load(
            TargetUrl url, LoadBalancingPolicy balance) {
        return url.scheme().equals("lb") && balance.servers().isEmpty()
                ? registry.load(balance.namespace(), url.host())
                : null;
    }

    /// Chooses the instance for a request to `url`.
    ///
    /// @param tried the instances that have already failed for this request
    /// @return `null` if no untried instance is up
    public @Nullable BackendInstance choose(
            TargetUrl url,
            LoadBalancingPolicy balance,
            GatewayRequest request,
            Set<BackendInstance> tried) {
        if (!url.scheme().equals("lb")) {
            BackendInstance cached = addresses.get(url);
            return cached != null ? cached : backendForUrl(url);
        }
        Candidates all = candidatesFor(url.host(), balance);
        if (all == null) {
            return null;
        }
        Candidates sameZone = balance.zoneFirst() ? all.sameZone : null;
        Candidates candidates =
                sameZone != null && hasHealthyInstance(sameZone, tried) ? sameZone : all;
        return switch (balance.kind()) {
            case ROUND_ROBIN -> roundRobin(candidates, balance.slowStartMs(), tried);
            case LEAST_REQUESTS -> leastRequests(candidates, balance.slowStartMs(), tried);
            case HASH -> {
                String key = balance.key() == null ? null : balance.key().apply(request);
                yield key == null
                        ? roundRobin(candidates, balance.slowStartMs(), tried)
                        : rendezvousHash(candidates, key, tried);
            }
        };
    }

    /// Returns all instances that are up and not ejected.
    public List<BackendInstance> healthyInstances(TargetUrl url, LoadBalancingPolicy balance) {
        long now = clock.nanoTime();
        Candidates candidates =
                url.scheme().equals("lb") ? candidatesFor(url.host(), balance) : null;
        List<BackendInstance> all =
                url.scheme().startsWith("http")
                        ? List.of(backendForUrl(url))
                        : candidates == null ? List.of() : candidates.backends;
        return all.stream().filter(backend -> !backend.isEjected(now)).toList();
    }

    /// Whether any of the candidates is neither ejected nor already tried.
    private boolean hasHealthyInstance(Candidates some, Set<BackendInstance> tried) {
        long now = clock.nanoTime();
        return some.backends.stream()
                .anyMatch(backend -> !backend.isEjected(now) && !tried.contains(backend));
    }

    /// Returns the fraction of its normal load, 0.1 to 1, that a recently started instance
    /// receives.
    private double slowStartFactor(Candidates candidates, int index, long slowStartMs) {
        long ageMs = slowStartMs == 0 ? 0 : clock.wallMs() - candidates.upSinceMs[index];
        return ageMs >= slowStartMs ? 1 : Math.max(0.1, (double) ageMs / slowStartMs);
    }

    private BackendInstance backendForUrl(TargetUrl url) {
        if (addresses.size() > MAX_ADDRESSES) {
            addresses.clear();
            backends.clear();
        }
        BackendInstance created =
                backend(url.host(), url.effectivePort(), url.isSecure(), url.operatorDefined());
        addresses.put(url, created);
        return created;
    }

    /// Whether the service has an instance that was not tried yet. Always `false` for a direct URL.
    public boolean hasUntried(
            TargetUrl url, LoadBalancingPolicy balance, Set<BackendInstance> tried) {
        if (!url.scheme().equals("lb")) {
            return false;
        }
        Candidates candidates = candidatesFor(url.host(), balance);
        return candidates != null && !tried.containsAll(candidates.backends);
    }

    /// @param service the name in upper case
    public boolean isRegistered(String service) {
        return registry.mayExist(InstanceKey.DEFAULT_NAMESPACE, service);
    }

    private @Nullable Candidates candidatesFor(String service, LoadBalancingPolicy balance) {
        if (!balance.servers().isEmpty()) {
            return fromServerList(balance.servers());
        }
        String namespace = balance.namespace();
        String upperCase = service.toUpperCase(Locale.ROOT);
        ServiceInstancesView view = registry.of(namespace, upperCase);
        // The registry ignores letter case, but Nacos groups that differ in it are separate.
        int separator = service.indexOf("@@");
        String group = separator < 0 ? "" : service.substring(0, separator + 2);
        // Service names contain no slash.
        String name =
                namespace.equals(InstanceKey.DEFAULT_NAMESPACE) && group.isEmpty()
                        ? upperCase
                        : namespace + "/" + group + upperCase;
        name = balance.requiredLabels().isEmpty() ? name : name + "?" + balance.requiredLabels();
        if (view == null) {
            services.remove(name);
            return null;
        }
        Candidates cached = services.get(name);
        if (cached == null || !cached.view.refersTo(view)) {
            cached =
                    buildCandidates(view, eligible(view, group, balance.requiredLabels()).toList());
            if (cached.backends.isEmpty() && !group.isEmpty()) {
                // Not cached, because a client may choose the group's spelling.
                return null;
            }
            services.put(name, cached);
            if (services.size() + backends.size() > evictionThreshold) {
                evictUnused();
            }
        }
        if (cached.backends.isEmpty()) {
            return null;
        }
        return balance.selections().isEmpty() ? cached : select(view, group, cached, balance);
    }

    /// Applies a request's selections. The subsets come from the instances' values, so the values that
    /// clients send take no memory.
    private @Nullable Candidates select(
            ServiceInstancesView view, String group, Candidates all, LoadBalancingPolicy balance) {
        Candidates remaining = all;
        Predicate<RegisteredInstance> isRemaining = _ -> true;
        for (InstanceSelection selection : balance.selections()) {
            String label = selection.label();
            Map<String, Candidates> byValue = remaining.subsets.get(label);
            if (byValue == null) {
                byValue =
                        groupBy(
                                label,
                                view,
                                eligible(view, group, balance.requiredLabels())
                                        .filter(isRemaining));
                remaining.subsets.put(label, byValue);
            }
            String value =
                    selection.values().stream()
                            .filter(byValue::containsKey)
                            .findFirst()
                            .orElse(null);
            if (value != null) {
                remaining = Objects.requireNonNull(byValue.get(value));
                isRemaining = isRemaining.and(instance -> valueOf(instance, label).equals(value));
            } else if (!selection.allowsAny()) {
                return null;
            }
        }
        return remaining;
    }

    private Map<String, Candidates> groupBy(
            String label, ServiceInstancesView view, Stream<RegisteredInstance> instances) {
        return instances.collect(
                Collectors.groupingBy(
                        instance -> valueOf(instance, label),
                        Collectors.collectingAndThen(
                                Collectors.toList(), group -> buildCandidates(view, group))));
    }

    private static String valueOf(RegisteredInstance instance, String label) {
        return instance.labels().getOrDefault(label, instance.metadata().getOrDefault(label, ""));
    }

    private Candidates fromServerList(List<TargetUrl> servers) {
        List<BackendInstance> all = new ArrayList<>(servers.size());
        long[] sums = new long[servers.size()];
        for (int index = 0; index < sums.length; index++) {
            BackendInstance cached = addresses.get(servers.get(index));
            all.add(cached != null ? cached : backendForUrl(servers.get(index)));
            sums[index] = index + 1;
        }
        return new Candidates(NO_VIEW, all, sums, true, new long[sums.length], null, Map.of());
    }

    /// Evicts outdated services, and the backends of instances that have left. A backend that another
    /// thread has just created may be evicted too, and then loses only its statistics.
    private synchronized void evictUnused() {
        services.values().removeIf(candidates -> candidates.view.refersTo(null));
        Set<BackendInstance> used = new HashSet<>(addresses.values());
        services.values().forEach(candidates -> used.addAll(candidates.backends));
        backends.values().retainAll(used);
        evictionThreshold = Math.max(MAX_ADDRESSES, 2 * (services.size() + backends.size()));
    }

    /// @param group `GROUP@@`, or empty
    private static Stream<RegisteredInstance> eligible(
            ServiceInstancesView view, String group, Map<String, String> requiredLabels) {
        return view.instances().stream()
                .filter(
                        backend ->
                                backend.status() == ServiceInstanceStatus.UP
                                        && backend.weight() > 0)
                .filter(
                        backend ->
                                backend.attributes()
                                        .getOrDefault(
                                                ServiceSummary.SPELLING_ATTRIBUTE,
                                                backend.key().service())
                                        .startsWith(group))
                .filter(backend -> matchesLabels(backend, requiredLabels));
    }

    private Candidates buildCandidates(ServiceInstancesView view, List<RegisteredInstance> up) {
        List<RegisteredInstance> sameZone =
                zone.isEmpty()
                        ? List.of()
                        : up.stream().filter(backend -> backend.zone().equals(zone)).toList();
        boolean some = !sameZone.isEmpty() && sameZone.size() < up.size();
        return buildCandidates(view, up, some ? buildCandidates(view, sameZone, null) : null);
    }

    private static boolean matchesLabels(
            RegisteredInstance instance, Map<String, String> requiredLabels) {
        return requiredLabels.entrySet().stream()
                .allMatch(
                        wanted ->
                                wanted.getValue().equals(instance.labels().get(wanted.getKey()))
                                        || wanted.getValue()
                                                .equals(instance.metadata().get(wanted.getKey())));
    }

    private Candidates buildCandidates(
            ServiceInstancesView view,
            List<RegisteredInstance> instances,
            @Nullable Candidates sameZone) {
        List<BackendInstance> up = new ArrayList<>();
        long[] sums = new long[instances.size()];
        long[] sinceMs = new long[instances.size()];
        long sum = 0;
        boolean equal = true;
        for (int index = 0; index < sums.length; index++) {
            RegisteredInstance instance = instances.get(index);
            boolean secure = !instance.port().enabled() && instance.securePort().enabled();
            String host =
                    // TLS needs the host name, to match the certificate.
                    secure || instance.ip().isEmpty() ? instance.host() : instance.ip();
            int port = (secure ? instance.securePort() : instance.port()).number();
            up.add(backend(host, port, secure, false));
            equal &= instance.weight() == instances.getFirst().weight();
            sum += instance.weight();
            sums[index] = sum;
            sinceMs[index] = instance.upSinceMs();
        }
        return new Candidates(
                new WeakReference<>(view),
                List.copyOf(up),
                sums,
                equal,
                sinceMs,
                sameZone,
                new ConcurrentHashMap<>(0));
    }

    private @Nullable BackendInstance leastRequests(
            Candidates candidates, long slowStartMs, Set<BackendInstance> tried) {
        List<BackendInstance> all = candidates.backends;
        int from = counter.getAndIncrement() & Integer.MAX_VALUE;
        long now = clock.nanoTime();
        BackendInstance best = null;
        double minLoad = Double.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            int index = (from + i) % all.size();
            BackendInstance backend = all.get(index);
            double weight =
                    candidates.weight(index) * slowStartFactor(candidates, index, slowStartMs);
            // An ejected instance ranks behind all others.
            double load = (backend.inFlight() + 1.0) / weight + (backend.isEjected(now) ? 1e9 : 0);
            if (load < minLoad && !tried.contains(backend)) {
                best = backend;
                minLoad = load;
            }
        }
        return best;
    }

    /// Chooses by weighted rendezvous hashing, so that removing an instance moves only its own
    /// keys.
    private @Nullable BackendInstance rendezvousHash(
            Candidates candidates, String key, Set<BackendInstance> tried) {
        long now = clock.nanoTime();
        BackendInstance best = null;
        double highest = Double.NEGATIVE_INFINITY;
        for (int index = 0; index < candidates.backends.size(); index++) {
            BackendInstance backend = candidates.backends.get(index);
            long weight = candidates.weight(index);
            double sample = toUnitInterval(key.hashCode() * 31L + backend.toString().hashCode());
            double score = -weight / Math.log(sample) - (backend.isEjected(now) ? 1e12 : 0);
            if (score > highest && !tried.contains(backend)) {
                best = backend;
                highest = score;
            }
        }
        return best;
    }

    /// Hashes a number to a value between 0 and 1. Nearby numbers give unrelated values.
    private static double toUnitInterval(long number) {
        long mixed = (number ^ (number >>> 32)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return ((mixed ^ (mixed >>> 32)) >>> 11) * 0x1.0p-53 + 0x1.0p-54;
    }

    private @Nullable BackendInstance roundRobin(
            Candidates candidates, long slowStartMs, Set<BackendInstance> tried) {
        List<BackendInstance> all = candidates.backends;
        int next = counter.getAndIncrement() & Integer.MAX_VALUE;
        int from = candidates.equalWeights ? next % all.size() : weightedIndex(candidates, next);
        long now = clock.nanoTime();
        BackendInstance ejected = null;
        BackendInstance warmingUp = null;
        for (int i = 0; i < all.size(); i++) {
            int index = (from + i) % all.size();
            BackendInstance backend = all.get(index);
            if (tried.contains(backend)) {
                continue;
            }
            if (backend.isEjected(now)) {
                ejected = ejected == null ? backend : ejected;
            } else if (next * PLASTIC_RATIO_STEP % 1
                    < slowStartFactor(candidates, index, slowStartMs)) {
                return backend;
            } else {
                warmingUp = warmingUp == null ? backend : warmingUp;
            }
        }
        // If all remaining instances are ejected, trying one is better than failing.
        return warmingUp == null ? ejected : warmingUp;
    }

    private static int weightedIndex(Candidates candidates, int next) {
        long[] sums = candidates.cumulativeWeights;
        double sample = (next * GOLDEN_RATIO_STEP % 1) * sums[sums.length - 1];
        int index = 0;
        while (sums[index] <= sample) {
            index++;
        }
        return index;
    }
}
