package io.mainstay.kernel.group;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.LedgerWorkload.Ledger;
import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.server.common.OffsetAndEpoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/// The catalog of bugs that the simulation must detect.
public final class PlantedBugs {

    private PlantedBugs() {}

    private static PlantedBug rules(HoldRules broken) {
        return new PlantedBug() {
            @Override
            HoldRules rules() {
                return broken;
            }
        };
    }

    static PlantedBug fetchRequestsNotHeld() {
        return rules(
                new HoldRules() {
                    @Override
                    public long requestSyncPosition(ApiKeys api, long journalEnd) {
                        return api == ApiKeys.FETCH
                                ? 0
                                : super.requestSyncPosition(api, journalEnd);
                    }
                });
    }

    static PlantedBug unsyncedHighWatermarkSent() {
        return rules(
                new HoldRules() {
                    @Override
                    public long fetchResponseSyncPosition(long committed, long election) {
                        return election;
                    }
                });
    }

    static PlantedBug joinerBootstrapsItsOwnCluster() {
        return new PlantedBug() {
            @Override
            boolean joins(boolean told) {
                return false;
            }
        };
    }

    static PlantedBug snapshotsNotHeld() {
        return rules(
                new HoldRules() {
                    @Override
                    public long snapshotSyncPosition(long behind) {
                        return 0;
                    }
                });
    }

    static PlantedBug snapshotsInstalledWithoutPayloads() {
        return rules(
                new HoldRules() {
                    @Override
                    public boolean mayInstallSnapshot(boolean complete) {
                        return true;
                    }
                });
    }

    static PlantedBug unsyncedAppliedByEveryLeader() {
        return rules(
                new HoldRules() {
                    @Override
                    public boolean mayApplyUnsynced(int voters) {
                        return true;
                    }
                });
    }

    static PlantedBug forwardedAcceptedInAnyTerm() {
        return rules(
                new HoldRules() {
                    @Override
                    public boolean acceptsTerm(int leading, int sentFor) {
                        return true;
                    }
                });
    }

    static PlantedBug forwardedAcceptedTwice() {
        return rules(
                new HoldRules() {
                    @Override
                    public boolean isDuplicate(boolean taken) {
                        return false;
                    }
                });
    }

    static PlantedBug resentTooEarly() {
        return rules(
                new HoldRules() {
                    @Override
                    public boolean isTermOver(int sentFor, int shown) {
                        return sentFor <= shown;
                    }
                });
    }

    static PlantedBug batchesBeforeTheirTermIsSynced() {
        return rules(
                new HoldRules() {
                    @Override
                    public long fetchResponseSyncPosition(long committed, long election) {
                        return committed;
                    }
                });
    }

    static PlantedBug outcomesNotHeld() {
        return rules(
                new HoldRules() {
                    @Override
                    public long visiblePosition(Journal journal) {
                        return journal.end();
                    }
                });
    }

    static PlantedBug timestampsFromTheWallClock() {
        return new PlantedBug() {
            @Override
            GroupClock time(Clock clock) {
                return new GroupClock(clock) {
                    private long lastMs;

                    @Override
                    public synchronized long nextTimestamp(boolean alone) {
                        lastMs = Math.max(lastMs, clock.wallMs());
                        return lastMs;
                    }

                    @Override
                    public synchronized void onEntryApplied(long stampMs, boolean live) {
                        lastMs = Math.max(lastMs, stampMs);
                    }
                };
            }
        };
    }

    static PlantedBug votesNotHeld() {
        return rules(
                new HoldRules() {
                    @Override
                    public long requestSyncPosition(ApiKeys api, long journalEnd) {
                        return api == ApiKeys.VOTE ? 0 : super.requestSyncPosition(api, journalEnd);
                    }

                    @Override
                    public long responseSyncPosition(ApiKeys api, long journalEnd) {
                        return api == ApiKeys.VOTE
                                ? 0
                                : super.responseSyncPosition(api, journalEnd);
                    }
                });
    }

    static PlantedBug readsNotConfirmed() {
        return rules(
                new HoldRules() {
                    @Override
                    public int requiredConfirmations(int voters) {
                        return 1;
                    }
                });
    }

    private static PlantedBug recordsLost(RecordType lost, int oneIn) {
        return new PlantedBug() {
            @Override
            Journal journal(Journal sound) {
                return new ForwardingJournal(sound) {
                    private int seen;

                    @Override
                    public long append(
                            RecordType type,
                            int group,
                            long baseOffset,
                            long lastOffset,
                            int epoch,
                            ByteBuffer payload,
                            boolean fromReserve) {
                        return type == lost && seen++ % oneIn == 0
                                ? end()
                                : super.append(
                                        type,
                                        group,
                                        baseOffset,
                                        lastOffset,
                                        epoch,
                                        payload,
                                        fromReserve);
                    }
                };
            }
        };
    }

    static PlantedBug electionStateNotWritten() {
        return recordsLost(RecordType.ELECTION_STATE, 1);
    }

    static PlantedBug electionStateSometimesLost() {
        return recordsLost(RecordType.ELECTION_STATE, 3);
    }

    static PlantedBug segmentDirectoryNotSynced() {
        return new PlantedBug() {
            @Override
            public Disk disk(Disk intact) {
                return new ForwardingDisk(intact) {
                    @Override
                    public void syncDirectory(String directory) throws IOException {
                        if (!directory.startsWith("segments/")) {
                            super.syncDirectory(directory);
                        }
                    }
                };
            }
        };
    }

    static PlantedBug truncationNotWritten() {
        return recordsLost(RecordType.TRUNCATE, 1);
    }

    static PlantedBug truncationForgotten() {
        return new PlantedBug() {
            @Override
            SimLog log(int group, Journal journal, SnapshotStore snapshots, SimChecker checker) {
                return new SimLog(group, journal, snapshots, checker) {
                    @Override
                    public void truncateTo(long offset) {}
                };
            }
        };
    }

    static PlantedBug voteForgottenAtStart() {
        return new PlantedBug() {
            @Override
            JournalStateStore store(int group, int nodeId, Journal journal) {
                return new JournalStateStore(group, nodeId, journal) {
                    @Override
                    public Optional<ElectionState> readElectionState() {
                        return super.readElectionState()
                                .map(
                                        state ->
                                                ElectionState.withUnknownLeader(
                                                        state.epoch(), Set.of()));
                    }
                };
            }
        };
    }

    static PlantedBug prefixDeletedBeyondSnapshot() {
        return new PlantedBug() {
            @Override
            SimLog log(int group, Journal journal, SnapshotStore snapshots, SimChecker checker) {
                return new SimLog(group, journal, snapshots, checker) {
                    @Override
                    public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
                        long beyond = Math.min(id.offset() + 2, committedEnd());
                        return super.deleteBeforeSnapshot(new OffsetAndEpoch(beyond, id.epoch()));
                    }
                };
            }
        };
    }

    static PlantedBug acknowledgedBeforeTheMajority() {
        return new PlantedBug() {
            @Override
            SimLog log(int group, Journal journal, SnapshotStore snapshots, SimChecker checker) {
                return new SimLog(group, journal, snapshots, checker) {
                    @Override
                    public long committedEnd() {
                        return endOffset().offset();
                    }
                };
            }
        };
    }

    private static PlantedBug ledger(BiFunction<Ledger, Clock, Ledger> broken) {
        return new PlantedBug() {
            @Override
            @SuppressWarnings("unchecked")
            <C, R> StateMachine<C, R> machine(StateMachine<C, R> sound, Clock clock) {
                return (StateMachine<C, R>) broken.apply((Ledger) sound, clock);
            }
        };
    }

    static PlantedBug clockReadInApply() {
        return ledger(
                (sound, clock) ->
                        new Ledger() {
                            @Override
                            public Applied<Long> apply(long offset, long timeMs, Long command) {
                                order += clock.wallMs() / 1_000;
                                return super.apply(offset, timeMs, command);
                            }
                        });
    }

    static PlantedBug snapshotWithoutItsLastEntry() {
        return ledger(
                (sound, clock) ->
                        new Ledger() {
                            private long countBefore;
                            private long orderBefore;
                            private long timeBefore;

                            @Override
                            public Applied<Long> apply(long offset, long timeMs, Long command) {
                                countBefore = count;
                                orderBefore = order;
                                timeBefore = lastTimeMs;
                                return super.apply(offset, timeMs, command);
                            }

                            @Override
                            public void snapshot(SnapshotSink sink) {
                                sink.write(
                                        ByteBuffer.allocate(24)
                                                .putLong(countBefore)
                                                .putLong(orderBefore)
                                                .putLong(timeBefore)
                                                .flip());
                            }
                        });
    }

    static PlantedBug appliedTwiceAfterRestart() {
        return ledger(
                (sound, clock) ->
                        new Ledger() {
                            private boolean restored;

                            @Override
                            public void restore(int version, StoredInput section) {
                                super.restore(version, section);
                                restored = true;
                            }

                            @Override
                            public Applied<Long> apply(long offset, long timeMs, Long command) {
                                if (restored) {
                                    restored = false;
                                    super.apply(offset, timeMs, command);
                                }
                                return super.apply(offset, timeMs, command);
                            }
                        });
    }

    /// The drive reports a successful sync without syncing.
    public static PlantedBug diskThatLies() {
        return new PlantedBug() {
            @Override
            public Disk disk(Disk sound) {
                return new LyingDisk(sound);
            }
        };
    }

    private static final class LyingDisk extends ForwardingDisk {

        LyingDisk(Disk disk) {
            super(disk);
        }

        @Override
        public File open(String name, boolean create) throws IOException {
            return new ForwardingFile(super.open(name, create)) {
                @Override
                public void sync() {}
            };
        }
    }
}
