package io.ringleader.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressBookTest {
    private static final InetSocketAddress OLD = InetSocketAddress.createUnresolved("10.0.0.4", 12211);
    private static final InetSocketAddress NEW = InetSocketAddress.createUnresolved("10.0.0.5", 12211);
    private static final LogEnd SEEN = new LogEnd(4, 7, 77, 500);

    @Test
    void aNodeIsDialledAtBothOfItsAddressesInTurn() {
        AddressBook book = new AddressBook();
        book.learn(4, new AddressBook.Entry(7, OLD));
        book.write(4, NEW);

        assertThat(book.entries().get(4).address()).isEqualTo(OLD);
        assertThat(book.next(4, OLD)).isEqualTo(NEW);
        assertThat(book.next(4, NEW)).isEqualTo(OLD);
    }

    private static AddressBook bookWith(LogEnd fromOwner) {
        AddressBook book = new AddressBook();
        book.write(4, OLD);
        book.remember(fromOwner, true);
        return book;
    }

    /** The later segment may come from the reverted node. Then only the earlier segment reveals the revert. */
    @Test
    void aThirdNodeDoesNotReplaceTheEndOfAnotherSegment() {
        AddressBook book = bookWith(SEEN);
        LogEnd later = new LogEnd(4, 8, 88, 100);

        book.remember(later, false);

        assertThat(book.logEndsOf(4)).containsExactly(later, SEEN);
    }

    /** A reverted node uses the numbers of its lost segments again. Only the salts tell these segments apart. */
    @ParameterizedTest
    @ValueSource(longs = {100, 500, 900})
    void theEndsOfTwoSegmentsWithTheSameNumberAreBothKept(long offset) {
        AddressBook book = bookWith(SEEN);
        LogEnd otherSalt = new LogEnd(4, 7, 78, offset);

        book.remember(otherSalt, false);

        assertThat(book.logEndsOf(4)).containsExactly(otherSalt, SEEN);
    }

    @Test
    void theFurthestEndOfASegmentIsKept() {
        AddressBook book = bookWith(SEEN);
        LogEnd further = new LogEnd(4, 7, 77, 900);

        book.remember(further, false);
        book.remember(SEEN, false);

        assertThat(book.logEndsOf(4)).containsExactly(further);
    }

    @Test
    void theOwnerReplacesAllEndsOfItsLog() {
        AddressBook book = bookWith(SEEN);
        book.remember(new LogEnd(4, 8, 88, 100), false);
        LogEnd newest = new LogEnd(4, 9, 99, 100);

        book.remember(newest, true);

        assertThat(book.logEndsOf(4)).containsExactly(newest);
    }

    @Test
    void aFullBookKeepsTheReportOfTheOwnerAndTheNewestReportOfAThirdNode() {
        AddressBook book = bookWith(SEEN);

        for (int segment = 8; segment < 100; segment++) {
            book.remember(new LogEnd(4, segment, segment, 100), false);
        }

        assertThat(book.logEndsOf(4))
                .hasSize(AddressBook.LOG_ENDS_MAX)
                .startsWith(new LogEnd(4, 99, 99, 100))
                .endsWith(SEEN);
    }
}
