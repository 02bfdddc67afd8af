package io.mainstay.access.api;

/// An operation on a [Resource]. [Authorizer] has the roles that may perform it.
public enum Action {
    /// Read as an application does: discover services, consume records, read znodes.
    READ,
    /// Read the contents of documents and of etcd and Consul keys, which hold the passwords of applications.
    READ_SECRET,
    /// Change as an application does: register, produce, write znodes, run transactions, lock.
    WRITE,
    /// Use through messaging, where permissions in a virtual host take the place of a role.
    MESSAGE,
    /// Read status, metrics, and listings that have only names, settings and counts.
    MONITOR,
    /// Look at stored data as an operator does: znodes, instances, routes, jobs, transactions.
    INSPECT,
    /// Intervene in the work of other clients, or change how the cluster runs.
    OPERATE,
    /// Read or change users, ACLs and quotas, take backups, or change the cluster's members.
    ADMINISTER,
    /// Use without a Kafka ACL or a permission in the virtual host.
    BYPASS_ACLS
}
