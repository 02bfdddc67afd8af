package io.mainstay.server.controller;

/// The listeners that need data replicas on this node below format level 5, such as Kafka's.
public interface DataListeners {

    boolean areOpen();

    /// Opens those that are not open yet. Logs a failure; the caller retries until they [#areOpen].
    void open();

    void close();
}
