package io.mainstay.kernel.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Tests the limit on open queue index files.
class OpenIndexFilesTest {

    private static final int FILES = FileBlockStore.MAX_OPEN_FILES + 8;
    private static final int MAX_DESCRIPTORS = 2 * FileBlockStore.MAX_OPEN_FILES;

    private final CountingDisk disk = new CountingDisk(new SimDisk(256L << 20));
    private final List<Long> handles = new ArrayList<>();

    /// Each restart begins a new file.
    private void write(boolean synced) {
        for (int file = 0; file < FILES; file++) {
            FileBlockStore files = new FileBlockStore(disk, 1);
            files.onRestored(handles);
            handles.add(files.put(new long[] {file, 1}));
            handles.add(files.put(new long[] {file, 2}));
            if (synced) {
                files.sync();
            }
        }
    }

    @Test
    void aLongBacklogKeepsFewFilesOpen() {
        write(true);
        disk.open = 0;
        FileBlockStore files = new FileBlockStore(disk, 1);
        files.onRestored(handles);
        assertThat(disk.open).isLessThanOrEqualTo(MAX_DESCRIPTORS);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < handles.size(); i++) {
                assertThat(files.get(handles.get(i))).containsExactly(i / 2, 1 + i % 2);
                assertThat(disk.open).isLessThanOrEqualTo(MAX_DESCRIPTORS);
            }
        }
    }

    @Test
    void frequentlyReadFileStaysOpen() {
        write(true);
        FileBlockStore files = new FileBlockStore(disk, 1);
        files.onRestored(handles);
        files.get(handles.getFirst());
        int before = disk.opened;
        for (int i = 2; i < handles.size(); i += 2) {
            files.get(handles.getFirst());
            files.get(handles.get(i));
        }
        files.get(handles.getFirst());
        assertThat(disk.opened - before).isLessThanOrEqualTo(FILES - 1);
    }

    @Test
    void unsyncedFileStaysOpen() {
        FileBlockStore writing = new FileBlockStore(disk, 1);
        handles.add(writing.put(new long[] {7}));
        int open = disk.open;
        write(true);
        for (long handle : handles.subList(1, handles.size())) {
            writing.get(handle);
        }
        int opened = disk.opened;
        handles.add(writing.put(new long[] {8}));
        assertThat(disk.opened).isEqualTo(opened);
        assertThat(open).isEqualTo(2);
        writing.sync();
        for (long handle : handles) {
            assertThat(writing.get(handle)).isNotEmpty();
        }
    }

    /// Counts its open files.
    private static final class CountingDisk extends ForwardingDisk {

        private int open;
        private int opened;

        CountingDisk(Disk disk) {
            super(disk);
        }

        @Override
        public File open(String name, boolean create) throws IOException {
            File file = super.open(name, create);
            open++;
            opened++;
            return new ForwardingFile(file) {
                @Override
                public void close() throws IOException {
                    open--;
                    super.close();
                }
            };
        }
    }
}
