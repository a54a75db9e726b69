package io.ringleader.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static final InetSocketAddress OLD = InetSocketAddress.createUnresolved("10.0.0.4", 12211);
    private static final InetSocketAddress NEW = InetSocketAddress.createUnresolved("10.0.0.5", 12211);

    @Test
    void aNodeIsDialledAtBothOfItsAddressesInTurn() {
        AddressBook book = new AddressBook();
        book.learn(4, new AddressBook.Entry(7, OLD));
        book.write(4, NEW);

        assertThat(book.entries().get(4).address()).isEqualTo(OLD);
        assertThat(book.next(4, OLD)).isEqualTo(NEW);
        assertThat(book.next(4, NEW)).isEqualTo(OLD);
    }
}
