package io.mainstay.registry.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.view.RegistryViews;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Checks registrations against the registry's limits, and proposes them. Thread-safe.
final class InstanceRegistrar {
    private final RegistryLimits limits;
    private final LeaseTable table;
    private final RegistryViews views;
    private final LeaseManager leaseManager;
    private final InstanceAdmission admission;
    private final ProvisionalRegistrar provisional;
    private final RegistryProposer proposer;
    private final Supplier<List<String>> namespaces;
    private final NewNamespaceLimiter namespaceLimiter;

    InstanceRegistrar(
            RegistryLimits limits,
            LeaseTable table,
            RegistryViews views,
            LeaseManager leaseManager,
            InstanceAdmission admission,
            ProvisionalRegistrar provisional,
            RegistryProposer proposer,
            Supplier<List<String>> namespaces) {
        this.namespaces = namespaces;
        this.limits = limits;
        this.table = table;
        this.views = views;
        this.leaseManager = leaseManager;
        this.admission = admission;
        this.provisional = provisional;
        this.proposer = proposer;
        this.namespaceLimiter = new NewNamespaceLimiter(limits.maxNamespaces());
    }

    void register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done) {
        register(new Register(registration), registration, origin, done);
    }

    void registerIf(
            WriteCondition condition,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> done) {
        if (condition instanceof WriteCondition.Always) {
            register(registration, origin, done);
        } else {
            register(
                    new RegistryCommand.RegisterIf(condition, registration),
                    registration,
                    origin,
                    done);
        }
    }

    /// @param command the command that carries `registration`
    private void register(
            RegistryCommand command,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> callback) {
        InstanceKey key = registration.key();
        Consumer<Result<Long>> done =
                outcome -> {
                    LeaseSlot slot = outcome.isApplied() ? table.find(key) : null;
                    if (slot != null) {
                        leaseManager.onHeartbeat(slot, origin);
                    }
                    callback.accept(outcome);
                };
        int max = limits.maxInstances();
        int count = table.size() + table.persistent().size();
        if (count >= max && views.instance(key).isEmpty()) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.LIMIT,
                            "Registration rejected: the registry has %d instances, and registry.max-instances is %d."
                                    .formatted(count, max)));
            return;
        }
        admission.admit(
                registration,
                done,
                admitted -> registerAdmitted(command, registration, origin, admitted));
    }

    private void registerAdmitted(
            RegistryCommand command,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> done) {
        InstanceKey key = registration.key();
        if (!key.namespace().equals(InstanceKey.DEFAULT_NAMESPACE)
                && !views.isUsed(key.namespace())
                && !namespaces.get().contains(key.namespace())) {
            registerInNewNamespace(command, registration, done);
            return;
        }
        String error = RegistryLimits.validate(registration);
        if (error != null
                || RegistryLimits.validate(key) != null
                || !(command instanceof Register)
                || !provisional.register(registration, origin, done)) {
            proposer.submit(error, key, command, done);
        }
    }

    private Set<String> usedNamespaces() {
        Set<String> used = views.usedNamespaces();
        used.addAll(namespaces.get());
        used.remove(InstanceKey.DEFAULT_NAMESPACE);
        return used;
    }

    /// Handles a first registration, which creates its namespace. The name is validated here and
    /// not in the state machine, so that a log written before the naming rule existed still
    /// produces the same state.
    private void registerInNewNamespace(
            RegistryCommand command,
            InstanceRegistration registration,
            Consumer<Result<Long>> done) {
        String namespace = registration.key().namespace();
        if (!NamespaceName.isValid(namespace)) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "A namespace must have " + NamespaceName.RULE + "."));
        } else if (!namespaceLimiter.tryAcquire(namespace, this::usedNamespaces)) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.LIMIT,
                            "Registration rejected: the limit of %d namespaces besides 'default' is reached."
                                    .formatted(limits.maxNamespaces())));
        } else {
            proposer.submit(
                    RegistryLimits.validate(registration),
                    registration.key(),
                    command,
                    outcome -> {
                        namespaceLimiter.release(namespace);
                        done.accept(outcome);
                    });
        }
    }
}
