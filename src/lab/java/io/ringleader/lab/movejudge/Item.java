package io.ringleader.lab.movejudge;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A store's reply to a read that has found its key. Only a GETS shows the version. */
record Item(String value, Optional<Long> version) {
    private static final Pattern REPLY = Pattern.compile("(?s)VALUE \\S+ \\d+ \\d+(?: (\\d{1,20}))?\r\n(.*)");

    /** Returns nothing for any other reply. */
    static Optional<Item> parse(String reply) {
        Matcher item = REPLY.matcher(reply);
        return item.matches()
                ? Optional.of(new Item(
                        item.group(2), Optional.ofNullable(item.group(1)).map(Long::parseUnsignedLong)))
                : Optional.empty();
    }
}
