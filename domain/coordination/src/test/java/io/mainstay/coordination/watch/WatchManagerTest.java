package io.mainstay.coordination.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager.ResumedWatches;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

class WatchManagerTest {

    private final WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
    private final RecordingWatcher ann = new RecordingWatcher();

    /// Records its events, and checks that each arrives before the change is published.
    private final class RecordingWatcher implements ZnodeWatcher {
        final List<String> events = new ArrayList<>();

        @Override
        public void onEvent(WatchEvent event) {
            assertThat(event.zxid() == -1 || watches.tree().zxid() < event.zxid()).isTrue();
            events.add(event.kind() + " " + event.path());
        }

        List<String> take() {
            List<String> taken = List.copyOf(events);
            events.clear();
            return taken;
        }
    }

    private void change(Consumer<TreeEdit> changes) {
        ZnodeTree before = watches.tree();
        TreeEdit edit = new TreeEdit(before, before.zxid() + 1, 0);
        changes.accept(edit);
        watches.onChanged(edit.tree(), edit.changes());
    }

    private void create(String path) {
        change(edit -> edit.create(path, new byte[0], ZnodeAcl.OPEN, 0));
    }

    private static ZnodeTree edited(ZnodeTree before, Consumer<TreeEdit> changes) {
        TreeEdit edit = new TreeEdit(before, before.zxid() + 1, 0);
        changes.accept(edit);
        return edit.tree();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childWatchFiresForTheLastChildOfADeletedParent(boolean bySnapshot) {
        create("/a");
        create("/a/last");
        watches.readChildren("/a", ann, node -> true);
        RecordingWatcher persistent = new RecordingWatcher();
        watches.add("/a", WatchKind.PERSISTENT, persistent);

        Consumer<TreeEdit> multi =
                edit -> {
                    edit.delete("/a/last");
                    edit.delete("/a");
                };
        if (bySnapshot) {
            watches.onReplaced(edited(watches.tree(), multi));
        } else {
            change(multi);
        }

        assertThat(ann.take()).containsExactly("CHILDREN_CHANGED /a");
        assertThat(persistent.take()).containsExactly("CHILDREN_CHANGED /a", "DELETED /a");
    }

    @Test
    void snapshotFiresWatchesForTheDifferences() {
        create("/a");
        create("/a/old");
        create("/a/again");
        create("/same");
        watches.readData("/a", ann, node -> true);
        watches.readChildren("/a", ann, node -> true);
        watches.readData("/a/again", ann, node -> true);
        watches.readData("/same", ann, node -> true);
        watches.exists("/new", ann, node -> true);
        RecordingWatcher recursive = new RecordingWatcher();
        watches.add("/a", WatchKind.RECURSIVE, recursive);

        ZnodeTree later = edited(watches.tree(), edit -> edit.delete("/a/old"));
        later = edited(later, edit -> edit.delete("/a/again"));
        later = edited(later, edit -> edit.setData("/a", new byte[1], 1));
        later = edited(later, edit -> edit.create("/a/again", new byte[0], ZnodeAcl.OPEN, 0));
        later = edited(later, edit -> edit.create("/new", new byte[0], ZnodeAcl.OPEN, 0));
        watches.onReplaced(later);

        assertThat(ann.take())
                .containsExactlyInAnyOrder(
                        "DATA_CHANGED /a",
                        "CHILDREN_CHANGED /a",
                        "DELETED /a/again",
                        "CREATED /new");
        assertThat(recursive.take())
                .containsExactlyInAnyOrder(
                        "DATA_CHANGED /a",
                        "DELETED /a/old",
                        "DELETED /a/again",
                        "CREATED /a/again");
        assertThat(watches.tree()).isSameAs(later);
        assertThat(watches.pathCount()).isEqualTo(2);
    }

    @Test
    void notifiedClientReadsTheChangeImmediately() throws Exception {
        create("/a");
        CompletableFuture<Long> found = new CompletableFuture<>();
        AtomicBoolean sent = new AtomicBoolean();
        watches.readData(
                "/a",
                event -> {
                    // Acts as an event loop that runs ahead of the thread that notifies the other
                    // watchers.
                    Thread reader =
                            Thread.ofPlatform()
                                    .start(
                                            () -> {
                                                watches.markNotified(event.zxid());
                                                sent.set(true);
                                                found.complete(watches.tree().zxid());
                                            });
                    while (reader.getState() != Thread.State.BLOCKED && !found.isDone()) {
                        Thread.onSpinWait();
                    }
                    assertThat(sent).as("told while others still get their notes").isTrue();
                },
                node -> true);
        change(edit -> edit.setData("/a", new byte[1], 1));
        assertThat(found.get(60, TimeUnit.SECONDS)).isEqualTo(watches.tree().zxid());
    }

    @Test
    void standardWatchFiresOnce() {
        create("/a");
        watches.readData("/a", ann, node -> true);
        watches.readData("/none", ann, node -> true);
        watches.exists("/later", ann, node -> true);
        change(edit -> edit.setData("/a", new byte[1], 1));
        change(edit -> edit.setData("/a", new byte[2], 2));
        create("/none");
        create("/later");
        assertThat(ann.take()).containsExactly("DATA_CHANGED /a", "CREATED /later");
        assertThat(watches.count()).isZero();
    }

    @Test
    void childWatchesAreSeparateFromDataWatches() {
        create("/a");
        watches.readChildren("/a", ann, node -> true);
        change(edit -> edit.setData("/a", new byte[1], 1));
        assertThat(ann.take()).isEmpty();
        create("/a/b");
        create("/a/c");
        assertThat(ann.take()).containsExactly("CHILDREN_CHANGED /a");
    }

    @Test
    void deletionFiresOnceForDataAndChildWatches() {
        create("/a");
        watches.readData("/a", ann, node -> true);
        watches.readChildren("/a", ann, node -> true);
        watches.readChildren("/", ann, node -> true);
        change(edit -> edit.delete("/a"));
        assertThat(ann.take()).containsExactly("DELETED /a", "CHILDREN_CHANGED /");
        assertThat(watches.count()).isZero();
    }

    @Test
    void persistentWatchFiresEachTime() {
        watches.add("/a", WatchKind.PERSISTENT, ann);
        create("/a");
        create("/a/b");
        change(edit -> edit.setData("/a", new byte[1], 1));
        change(edit -> edit.delete("/a/b"));
        change(edit -> edit.delete("/a"));
        assertThat(ann.take())
                .containsExactly(
                        "CREATED /a",
                        "CHILDREN_CHANGED /a",
                        "DATA_CHANGED /a",
                        "CHILDREN_CHANGED /a",
                        "DELETED /a");
        assertThat(watches.remove("/a", Set.of(WatchKind.DATA), ann)).isFalse();
        assertThat(watches.remove("/a", Set.of(WatchKind.PERSISTENT), ann)).isTrue();
        assertThat(watches.pathCount()).isZero();
    }

    @Test
    void recursiveWatchFiresForDescendantsWithoutChildEvents() {
        watches.add("/a", WatchKind.RECURSIVE, ann);
        create("/a");
        create("/a/b");
        create("/a/b/c");
        create("/ab");
        change(edit -> edit.setData("/a/b/c", new byte[1], 1));
        assertThat(ann.take())
                .containsExactly(
                        "CREATED /a", "CREATED /a/b", "CREATED /a/b/c", "DATA_CHANGED /a/b/c");
        watches.remove(ann);
        create("/a/d");
        assertThat(ann.take()).isEmpty();
        assertThat(watches.count()).isZero();
    }

    @Test
    void reconnectingClientReceivesMissedEvents() {
        create("/same");
        create("/data");
        create("/gone");
        create("/children");
        long seen = watches.tree().zxid();
        change(edit -> edit.setData("/data", new byte[1], 1));
        change(edit -> edit.delete("/gone"));
        create("/children/x");
        create("/new");
        watches.restoreWatches(
                new ResumedWatches(
                        seen,
                        List.of("/same", "/data", "/gone"),
                        List.of("/new", "/absent"),
                        List.of("/children", "/same"),
                        List.of("/p"),
                        List.of()),
                ann,
                _ -> true);
        assertThat(ann.take())
                .containsExactly(
                        "DATA_CHANGED /data",
                        "DELETED /gone",
                        "CREATED /new",
                        "CHILDREN_CHANGED /children");
        create("/absent");
        create("/same/x");
        create("/p");
        assertThat(ann.take())
                .containsExactly("CREATED /absent", "CHILDREN_CHANGED /same", "CREATED /p");
    }
}
