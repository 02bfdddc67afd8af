package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class PeerAddressBookTest {

    @Test
    void namesSurviveARestartInLinesThatTheLastReleaseSkips(@TempDir Path directory)
            throws IOException {
        Disk disk = RealPlatform.at(directory).disk();
        PeerAddressBook book =
                new PeerAddressBook(
                        "a:1",
                        Map.of(2, "b:1", 3, "c:1", 4, "d:1", 5, "e:1"),
                        Map.of(1, "own=x\n7=y", 2, "n3", 3, "twin", 4, "twin"));

        book.write(disk);

        assertThat(PeerAddressBook.read(disk)).isEqualTo(book);
        // 0.2.0 parses every line with an equals sign as an address.
        assertThat(Files.readAllLines(directory.resolve("peers")))
                .filteredOn(line -> line.contains("="))
                .containsExactlyInAnyOrder("own=a:1", "2=b:1", "3=c:1", "4=d:1", "5=e:1");
        assertThat(PeerAddressBook.read(disk).describe(node -> node != 4))
                .isEqualTo("n3 at b:1, twin (node 3) at c:1, node 5 at e:1");
    }

    @Test
    void seedNodeListensBeforeItsNameResolves() throws IOException {
        // A malformed literal fails like an unknown name, but without a DNS query.
        String unknown = "[1:2]:7000";
        assertThat(PeerAddressBook.bindAddress(unknown, true))
                .isEqualTo(new InetSocketAddress(7000));
        assertThatThrownBy(() -> PeerAddressBook.bindAddress(unknown, false))
                .isInstanceOf(UnknownHostException.class);
    }
}
