package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.wire.NacosErrorCode;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.service.RegistryReadBarrier;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.registry.session.ChangeOutcomeCombiner;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the registry by Nacos's names. Thread-safe.
public final class NacosServiceCatalog {

    /// How far a polled list may lag behind writes through other nodes.
    static final Duration MAX_LAG = Duration.ofMillis(500);

    private final RegistryService registry;
    private final RegistryReadBarrier barrier;

    public NacosServiceCatalog(RegistryService registry, RegistryReadBarrier barrier) {
        this.registry = registry;
        this.barrier = barrier;
    }

    /// Runs `read` once this node has every acknowledged change of the service, or fails the call.
    void whenCurrent(NacosCall call, NacosServiceName service, Runnable read) {
        whenCurrent(call, ReadScope.of(service.inRegistry()), read);
    }

    void whenCurrent(NacosCall call, ReadScope scope, Runnable read) {
        barrier.await(scope, Duration.ZERO, NamingCalls.afterBarrier(call, read));
    }

    /// Waits for one instance, which needs no room for the rest of its service.
    ///
    /// @param mayMatchOthers whether `read` searches the service if the instance does not exist
    void whenCurrent(NacosCall call, InstanceKey key, boolean mayMatchOthers, Runnable read) {
        whenCurrent(
                call,
                ReadScope.of(key),
                () -> {
                    if (canMatch(key, mayMatchOthers)) {
                        read.run();
                    } else {
                        whenCurrent(call, ReadScope.of(ServiceName.of(key)), read);
                    }
                });
    }

    /// Whether a search for the instance cannot find another in an incomplete list.
    boolean canMatch(InstanceKey key, boolean mayMatchOthers) {
        return !mayMatchOthers
                || registry.instance(key).isPresent()
                || registry.isKnown(ReadScope.of(ServiceName.of(key)));
    }

    /// Runs `read` once this node has all scopes, or fails the call.
    void whenKnown(NacosCall call, List<ReadScope> scopes, Runnable read) {
        if (scopes.stream().allMatch(registry::isKnown)) {
            read.run();
            return;
        }
        ChangeOutcomeCombiner.forEach(
                scopes,
                (scope, done) -> registry.load(scope, result -> done.accept(result.map(_ -> 0L))),
                NamingCalls.afterChange(call, read));
    }

    /// Returns a test of whether a service of the namespace has instances, by the directory.
    Predicate<NacosServiceName> hasInstances(String namespace) {
        return namesWithInstances(namespace).collect(Collectors.toSet())::contains;
    }

    private Stream<NacosServiceName> namesWithInstances(String namespace) {
        return registry.summaries(namespace).stream()
                .filter(service -> !ConsulInstance.isNodesService(service.name().service()))
                .flatMap(
                        service ->
                                service.spellings().isEmpty()
                                        ? Stream.of(NacosServiceName.of(service.name()))
                                        : service.spellings().stream()
                                                .map(
                                                        spelling ->
                                                                NacosServiceName.of(
                                                                        namespace,
                                                                        NacosServiceName
                                                                                .DEFAULT_GROUP,
                                                                        spelling)));
    }

    /// Returns whether this node is known to lag by at most [#MAX_LAG].
    boolean isRecent(ReadScope scope) {
        return barrier.isCurrent(scope, MAX_LAG);
    }

    /// Passes on the services of the call's namespace, sorted by name, or fails the call.
    void listServices(NacosCall call, Consumer<List<NacosServiceName>> done) {
        String namespace = NamingCalls.namespace(call, Action.READ);
        NamingCalls.rejectSelector(call);
        barrier.await(
                ReadScope.DIRECTORY,
                Duration.ZERO,
                NamingCalls.afterBarrier(call, () -> done.accept(services(namespace))));
    }

    /// Like [#listServices], for the call's group. Passes on a writer of the count and of one page of
    /// names, in the array `field`.
    void listNames(NacosCall call, String field, Consumer<NacosJson.Writer> done) {
        String group = NamingCalls.group(call);
        listServices(
                call,
                all -> {
                    List<NacosServiceName> inGroup =
                            all.stream().filter(service -> service.group().equals(group)).toList();
                    List<NacosServiceName> page = NamingCalls.page(call, inGroup, 20);
                    done.accept(
                            json -> {
                                json.writeNumberProperty("count", inGroup.size());
                                json.writeArrayPropertyStart(field);
                                page.forEach(service -> json.writeString(service.name()));
                                json.writeEndArray();
                            });
                });
    }

    /// Returns the services of a namespace as this node has them, sorted by name.
    public List<NacosServiceName> services(String namespace) {
        Set<NacosServiceName> names =
                new TreeSet<>(
                        Comparator.comparing(NacosServiceName::name)
                                .thenComparing(NacosServiceName::group));
        namesWithInstances(namespace).forEach(names::add);
        for (ServiceName service : registry.servicesWithSettings(namespace)) {
            for (String key : registry.settings(service).keySet()) {
                if (key.startsWith(NacosServiceSettings.KEY_PREFIX)) {
                    names.add(
                            NacosServiceName.of(
                                    namespace,
                                    "",
                                    key.substring(NacosServiceSettings.KEY_PREFIX.length())));
                }
            }
        }
        return List.copyOf(names);
    }

    @Nullable ServiceInstancesView view(ServiceName name) {
        return registry.view(name.namespace()).service(name.service());
    }

    /// Returns the instances that were registered with this spelling, or through another protocol.
    public Stream<RegisteredInstance> instances(NacosServiceName service) {
        ServiceInstancesView view = view(service.inRegistry());
        String spelling = service.grouped();
        return view == null
                ? Stream.empty()
                : view.instances().stream()
                        .filter(
                                instance ->
                                        instance.attributes()
                                                .getOrDefault(NacosInstanceMapper.SERVICE, spelling)
                                                .equals(spelling));
    }

    Optional<RegisteredInstance> find(NacosServiceName service, NacosInstanceAddress address) {
        return registry.instance(address.keyIn(service))
                .or(
                        () ->
                                instances(service)
                                        .filter(
                                                instance ->
                                                        NacosInstanceMapper.addressOf(instance)
                                                                .equals(address))
                                        .findFirst());
    }

    RegisteredInstance require(NacosServiceName service, NacosInstanceAddress address) {
        return find(service, address)
                .orElseThrow(
                        () ->
                                new NacosException(
                                        NacosException.Kind.NOT_FOUND,
                                        instances(service).findAny().isPresent()
                                                ? "no matched ip found!"
                                                : "no ips found for cluster %s in service %s"
                                                        .formatted(
                                                                address.cluster(),
                                                                service.grouped())));
    }

    /// Returns the clusters that have instances, sorted.
    List<String> clusters(NacosServiceName service) {
        return instances(service)
                .map(instance -> NacosInstanceMapper.addressOf(instance).cluster())
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the stored settings of a service, or else its defaults.
    NacosServiceSettings effectiveSettings(NacosServiceName service) {
        return settings(service)
                .orElseGet(
                        () ->
                                new NacosServiceSettings(
                                        0,
                                        instances(service)
                                                .noneMatch(
                                                        instance ->
                                                                instance.lease().isPersistent()),
                                        Map.of()));
    }

    /// Rejects a switch between ephemeral and persistent. A lease or a connection could otherwise
    /// remove a persistent instance.
    void requireSameKind(InstanceRegistration registration) {
        RegisteredInstance existing = registry.instance(registration.key()).orElse(null);
        if (existing != null
                && existing.lease().isPersistent() != registration.lease().isPersistent()
                && !existing.holder().equals(NacosInstanceMapper.BRIDGE_HOLDER)) {
            throw NacosException.invalid(
                    "errCode: 400, errMsg: Current service %s is %s service, can't register %s instance. "
                            .formatted(
                                    NacosServiceName.of(existing).grouped(),
                                    kindOf(existing.lease()),
                                    kindOf(registration.lease())));
        }
    }

    private static String kindOf(LeaseTerms lease) {
        return lease.isPersistent() ? "persistent" : "ephemeral";
    }

    boolean exists(NacosServiceName service) {
        return settings(service).isPresent() || instances(service).findAny().isPresent();
    }

    void requireExists(NacosServiceName service) {
        if (!exists(service)) {
            throw NacosException.invalid("service %s not found!".formatted(service.grouped()))
                    .withCode(NacosErrorCode.SERVICE_NOT_FOUND);
        }
    }

    Optional<NacosServiceSettings> settings(NacosServiceName service) {
        return Optional.ofNullable(
                        registry.settings(service.inRegistry())
                                .get(NacosServiceSettings.key(service)))
                .map(NacosServiceSettings::decode);
    }

    NacosClusterSettings settings(NacosServiceName service, String cluster) {
        String stored =
                registry.settings(service.inRegistry())
                        .get(NacosClusterSettings.key(service, cluster));
        return stored == null ? NacosClusterSettings.DEFAULT : NacosClusterSettings.decode(stored);
    }
}
