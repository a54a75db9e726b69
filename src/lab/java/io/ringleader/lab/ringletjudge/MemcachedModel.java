package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.ringletjudge.Call.Verb;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Knows what memcached would answer. A store chooses its own versions, so the model learns them from {@code gets}. */
final class MemcachedModel {
    /** Any text may follow. */
    private static final String ERROR = "CLIENT_ERROR";

    private static final Pattern VERSION = Pattern.compile("VALUE \\S+ \\d+ \\d+ (\\S+)\r\n");
    private static final String NOT_SEEN = "VERSION";

    /** @param paddedLength after an incr, memcached keeps the length of the value by spaces. A store may do so, too */
    private record Item(long flags, String value, int paddedLength, String version) {}

    private final Map<String, Item> items = new HashMap<>();
    private final Set<String> usedVersions = new HashSet<>();

    /** Returns 1 for a missing key. */
    long version(String key) {
        return items.containsKey(key) ? Long.parseUnsignedLong(items.get(key).version()) : 1;
    }

    void checkWrite(Call call, String reply) {
        String expected = write(call, items.get(call.key()));
        if (expected.equals(ERROR) && !reply.matches(ERROR + "[^\r\n]*")) {
            throw new Damage(
                    "The client got %s for an incr of a value that is no unsigned number of 64 bits. memcached"
                            + " replies with a line that begins with CLIENT_ERROR.",
                    Story.quote(reply));
        }
        if (!expected.equals(ERROR) && !reply.equals(expected)) {
            throw new Damage(
                    "The client got %s for its %s, but memcached replies %s.",
                    Story.quote(reply), call, Story.quote(expected));
        }
    }

    private String write(Call call, Item old) {
        if (old == null && call.verb() != Verb.SET && call.verb() != Verb.ADD) {
            return "NOT_FOUND";
        }
        if (old != null && call.verb() == Verb.ADD) {
            return "NOT_STORED";
        }
        if (call.verb() == Verb.CAS && call.number() != version(call.key())) {
            return "EXISTS";
        }
        if (call.verb() == Verb.DELETE) {
            items.remove(call.key());
            return "DELETED";
        }
        if (call.verb() != Verb.INCR) {
            items.put(
                    call.key(),
                    new Item(call.flags(), call.value(), call.value().length(), NOT_SEEN));
            return "STORED";
        }
        if (!isUnsigned(old.value())) {
            return ERROR;
        }
        String sum = Long.toUnsignedString(Long.parseUnsignedLong(old.value()) + call.number());
        items.put(call.key(), new Item(old.flags(), sum, Math.max(old.paddedLength(), sum.length()), NOT_SEEN));
        return sum;
    }

    /** The model needs a {@code gets} after each write, before the next write of the key. */
    void checkRead(Verb verb, String key, String reply) {
        Item item = items.get(key);
        String read = Call.of(verb, key).toString();
        if (item == null) {
            if (!reply.isEmpty()) {
                throw new Damage("The key %s should be missing, but %s returns %s.", key, read, Story.quote(reply));
            }
            return;
        }
        if (reply.isEmpty()) {
            throw new Damage("The item %s is lost: %s returns nothing.", key, read);
        }
        Matcher header = VERSION.matcher(reply);
        String version = header.lookingAt() ? header.group(1) : NOT_SEEN;
        String suffix = verb == Verb.GET ? "" : " " + version;
        String padded =
                item.value() + " ".repeat(item.paddedLength() - item.value().length());
        String expected = block(key, item.flags(), suffix, item.value());
        if (!reply.equals(expected) && !reply.equals(block(key, item.flags(), suffix, padded))) {
            throw new Damage(
                    "%s returns %s, but memcached returns %s.", read, Story.quote(reply), Story.quote(expected));
        }
        if (verb == Verb.GETS) {
            checkVersion(key, item, version);
        }
    }

    private void checkVersion(String key, Item item, String version) {
        if (!isUnsigned(version)) {
            throw new Damage(
                    "gets %s returns the version %s, but a cas can name only an unsigned number of 64 bits.",
                    key, Story.quote(version));
        }
        if (!item.version().equals(NOT_SEEN) && !version.equals(item.version())) {
            throw new Damage(
                    "The version of %s went from %s to %s, although the item was not written. So a right cas fails.",
                    key, item.version(), version);
        }
        if (item.version().equals(NOT_SEEN) && !usedVersions.add(key + " " + version)) {
            throw new Damage(
                    "After the write, %s has the version %s again. So a cas with this old version would overwrite"
                            + " a write that its client has never seen.",
                    key, version);
        }
        items.put(key, new Item(item.flags(), item.value(), item.paddedLength(), version));
    }

    private static boolean isUnsigned(String text) {
        return text.matches("\\d{1,20}") && new BigInteger(text).bitLength() <= Long.SIZE;
    }

    private static String block(String key, long flags, String version, String value) {
        return "VALUE " + key + " " + flags + " " + value.length() + version + "\r\n" + value;
    }
}
