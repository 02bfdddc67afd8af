package io.mainstay.configuration.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.view.DocumentEntry;
import io.mainstay.configuration.view.DocumentView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The listeners of this node, by document. Thread-safe: the table's monitor guards all state, and
/// callbacks run outside it.
///
/// A view is published before [#onPublished] takes the monitor, and `listen` reads the view while
/// holding it. So a change is either seen by `listen`, or finds the subscription.
///
/// A node that is not in sync defers the comparison: the client may come from a node with a later
/// version, and must not be sent back to an earlier one.
final class DocumentListenerTable {
    private static final Logger LOG = LoggerFactory.getLogger(DocumentListenerTable.class);
    private static final int SUBSCRIPTION_BYTES = 220;
    private static final int KEY_BYTES = 350;
    private static final int MD5_CHARS = 32;
    private static final int MAX_KEY_CHARS = 1024;

    /// A client and the MD5 that it last reported.
    @Encoded
    record ClientVersion(DocumentClient client, String md5) {}

    private final Supplier<DocumentView> views;
    private final BooleanSupplier isInSync;
    private final MemoryPool memory;
    private final Map<DocumentKey, LinkedHashSet<Subscription>> byKey = new HashMap<>();
    private final Set<Subscription> deferred = new LinkedHashSet<>();
    private final LongAdder notifications = new LongAdder();
    private int size;

    /// @param memory for the estimated heap of all subscriptions
    DocumentListenerTable(
            Supplier<DocumentView> views, BooleanSupplier isInSync, MemoryPool memory) {
        this.views = views;
        this.isInSync = isInSync;
        this.memory = memory;
    }

    DocumentListener open(DocumentClient client, Consumer<DocumentKey> onChange) {
        return new Listener(client, onChange);
    }

    /// Notifies the listeners whose documents differ between two views.
    void onPublished(DocumentView before, DocumentView after) {
        List<Subscription> due = new ArrayList<>();
        synchronized (this) {
            if (size == 0) {
                return;
            }
            Set<DocumentKey> changed = new TreeSet<>();
            Consumer<DocumentEntry> collect =
                    entry -> {
                        DocumentKey key = entry.key();
                        if (byKey.containsKey(key)
                                && before.lastChange(key) != after.lastChange(key)) {
                            changed.add(key);
                        }
                    };
            after.entries().diff(before.entries(), collect, collect);
            for (DocumentKey key : changed) {
                DocumentEntry entry = after.entry(key);
                for (Subscription subscription : subscriptionsOf(key)) {
                    if (!deferred.contains(subscription) && subscription.announce(entry)) {
                        due.add(subscription);
                    }
                }
            }
        }
        due.forEach(this::deliver);
    }

    /// Makes the deferred comparisons.
    void onCaughtUp() {
        List<Subscription> due = new ArrayList<>();
        synchronized (this) {
            DocumentView view = views.get();
            for (Subscription subscription : deferred) {
                if (subscription.announce(view.entry(subscription.key))) {
                    due.add(subscription);
                }
            }
            deferred.clear();
        }
        due.forEach(this::deliver);
    }

    synchronized boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    synchronized int size() {
        return size;
    }

    long notifications() {
        return notifications.sum();
    }

    synchronized List<ClientVersion> clientsOf(DocumentKey key) {
        return subscriptionsOf(key).stream()
                .map(one -> new ClientVersion(one.listener.client, one.reportedMd5))
                .toList();
    }

    private Set<Subscription> subscriptionsOf(DocumentKey key) {
        return Objects.requireNonNullElse(byKey.get(key), Set.of());
    }

    private void deliver(Subscription subscription) {
        notifications.increment();
        try {
            subscription.listener.onChange.accept(subscription.key);
        } catch (RejectedExecutionException _) {
            LOG.debug("A listener of document {} has stopped", subscription.key);
        } catch (RuntimeException e) {
            // An exception on the apply thread would fence the raft group.
            LOG.warn("Failed to notify a listener of document {}", subscription.key, e);
        }
    }

    private synchronized DocumentListener.Status subscribe(
            Listener listener, DocumentKey key, String md5) {
        if (listener.isClosed) {
            return DocumentListener.Status.UNCHANGED;
        }
        Subscription subscription = listener.subscriptions.get(key);
        if (subscription == null) {
            if (memory.isFull()
                    || charsOf(key) > MAX_KEY_CHARS
                    || listener.subscriptions.size() >= DocumentLimits.MAX_KEYS_PER_LISTENER) {
                return DocumentListener.Status.LIMIT;
            }
            subscription = add(listener, key);
        }
        subscription.reportedMd5 = md5.length() > MD5_CHARS ? "invalid" : md5;
        subscription.announcedMd5 = subscription.reportedMd5;
        if (!isInSync.getAsBoolean()) {
            deferred.add(subscription);
            return DocumentListener.Status.UNCHANGED;
        }
        return subscription.announce(views.get().entry(key))
                ? DocumentListener.Status.CHANGED
                : DocumentListener.Status.UNCHANGED;
    }

    private Subscription add(Listener listener, DocumentKey key) {
        LinkedHashSet<Subscription> others = byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>());
        // The subscriptions of a document share one key object.
        Subscription added =
                new Subscription(listener, others.isEmpty() ? key : others.getFirst().key);
        memory.add(SUBSCRIPTION_BYTES + (others.isEmpty() ? bytesOf(key) : 0));
        size++;
        others.add(added);
        listener.subscriptions.put(added.key, added);
        return added;
    }

    private synchronized void unsubscribe(Listener listener, DocumentKey key) {
        Subscription removed = listener.subscriptions.remove(key);
        if (removed == null) {
            return;
        }
        Set<Subscription> others = subscriptionsOf(key);
        others.remove(removed);
        deferred.remove(removed);
        size--;
        memory.release(SUBSCRIPTION_BYTES);
        if (others.isEmpty()) {
            byKey.remove(key);
            memory.release(bytesOf(key));
        }
    }

    private synchronized void unsubscribeAll(Listener listener) {
        listener.isClosed = true;
        List.copyOf(listener.subscriptions.keySet()).forEach(key -> unsubscribe(listener, key));
    }

    private static int charsOf(DocumentKey key) {
        return key.namespace().length() + key.group().length() + key.name().length();
    }

    private static int bytesOf(DocumentKey key) {
        return KEY_BYTES + Character.BYTES * charsOf(key);
    }

    private static final class Subscription {
        final Listener listener;
        final DocumentKey key;
        String reportedMd5 = "";

        /// The version that the client has, or has been notified of.
        String announcedMd5 = "";

        Subscription(Listener listener, DocumentKey key) {
            this.listener = listener;
            this.key = key;
        }

        /// Records the client's version in the entry as announced, and returns whether it is new.
        boolean announce(DocumentEntry entry) {
            Document version = entry.resolve(listener.client);
            String previous = announcedMd5;
            announcedMd5 = version == null ? "" : version.md5();
            return !announcedMd5.equals(previous);
        }
    }

    private final class Listener implements DocumentListener {
        final DocumentClient client;
        final Consumer<DocumentKey> onChange;
        final Map<DocumentKey, Subscription> subscriptions = new HashMap<>();
        boolean isClosed;

        Listener(DocumentClient client, Consumer<DocumentKey> onChange) {
            this.client = client;
            this.onChange = onChange;
        }

        @Override
        public Status listen(DocumentKey key, String md5) {
            return subscribe(this, key, md5);
        }

        @Override
        public void unlisten(DocumentKey key) {
            unsubscribe(this, key);
        }

        @Override
        public void close() {
            unsubscribeAll(this);
        }
    }
}
