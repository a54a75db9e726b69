package io.ringleader.cli.importer;

import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.NodeConnection;
import io.ringleader.store.item.ItemRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The ways to read an item from memcached or from a node, as a client does. */
enum ItemReader {
    /** The command {@code mg}. Only its reply has the time to live, and says whether the value is stale. */
    META {
        @Override
        void ask(NodeConnection server, byte[] key) throws IOException {
            // With the flag u, memcached does not count this read as a use of the item. Otherwise the import would
            // change which items memcached evicts next.
            server.send("mg " + ItemRestorer.words(key, "") + " v f t u\r\n");
        }

        @Override
        Found readReply(NodeConnection server, ItemRecord listed) throws IOException {
            String line = server.line();
            if (line.equals("EN")) {
                return Found.NOTHING;
            }
            List<String> words = List.of(line.split(" +"));
            require(line, line.matches("VA \\d{1,9} f\\d+ t-?\\d{1,12}( +[WXZ])*"));
            byte[] value = server.bytes(Integer.parseInt(words.get(1)));
            // A copy would lack these attributes, so clients would take it for a value that is up to date.
            if (words.contains("X")) {
                return new Found(null, "marked as stale");
            } else if (words.contains("Z") && value.length == 0) {
                return new Found(null, "empty until a client that has sent \"mg N\" stores the value");
            }
            long seconds = Long.parseLong(words.get(3).substring(1));
            long expiresAtMillis = seconds == -1 ? ItemRecord.NEVER : System.currentTimeMillis() + seconds * 1_000;
            return Found.of(listed.key(), words.get(2).substring(1), expiresAtMillis, value);
        }
    },
    /** The command {@code get}, which cannot have a key with blanks. */
    CLASSIC {
        @Override
        void ask(NodeConnection server, byte[] key) throws IOException {
            server.send("get " + ItemRestorer.words(key, "") + "\r\n");
        }

        @Override
        Found readReply(NodeConnection server, ItemRecord listed) throws IOException {
            String line = server.line();
            if (line.equals("END")) {
                return Found.NOTHING;
            }
            require(line, line.matches("VALUE [^ ]+ -?\\d+ \\d{1,9}"));
            String[] words = line.split(" ");
            byte[] value = server.bytes(Integer.parseInt(words[3]));
            require(line, server.line().equals("END"));
            return withListedExpiry(listed, words[2], value);
        }
    },
    /** The request Get of the binary protocol, which can have any key. */
    BINARY {
        private static final int HEADER_BYTES = 24;
        private static final short REQUEST_GET = (short) 0x8000;
        private static final short RESPONSE_GET = (short) 0x8100;
        private static final short NOT_FOUND = 1;

        @Override
        void ask(NodeConnection server, byte[] key) throws IOException {
            ByteBuffer request = ByteBuffer.allocate(HEADER_BYTES + key.length);
            request.putShort(0, REQUEST_GET).putShort(2, (short) key.length).putInt(8, key.length);
            server.send(request.put(HEADER_BYTES, key).array());
        }

        @Override
        Found readReply(NodeConnection server, ItemRecord listed) throws IOException {
            ByteBuffer header = ByteBuffer.wrap(server.exactly(HEADER_BYTES));
            require("no binary response", header.getShort(0) == RESPONSE_GET && header.getInt(8) >= 0);
            byte[] body = server.exactly(header.getInt(8));
            short status = header.getShort(6);
            if (status == NOT_FOUND) {
                return Found.NOTHING;
            }
            require("status " + status, status == 0 && body.length >= Integer.BYTES);
            String flags = Integer.toUnsignedString(ByteBuffer.wrap(body).getInt());
            return withListedExpiry(listed, flags, Arrays.copyOfRange(body, Integer.BYTES, body.length));
        }
    };

    /**
     * Expiry times from memcached may be wrong by this much, because memcached reports whole seconds, and its clock
     * ticks once a second.
     */
    static final long SLACK_MILLIS = 3_000;

    /**
     * The result of reading a key.
     *
     * @param item null if the key has no item that can be copied
     * @param leftOut why the item cannot be copied; null if it can be copied, or if there is no item
     */
    record Found(ItemRecord item, String leftOut) {
        static final Found NOTHING = new Found(null, null);

        /**
         * @param flags the client's flags as a decimal number. Old releases of memcached write flags from 2^31 on as
         *     negative numbers, and memcached can be built with flags of 64 bits
         */
        static Found of(byte[] key, String flags, long expiresAtMillis, byte[] value) {
            if (flags.length() > "-2147483648".length() || Long.parseLong(flags) > 0xFFFF_FFFFL) {
                return new Found(null, "with flags of more than 32 bits");
            }
            return new Found(new ItemRecord(key, (int) Long.parseLong(flags), expiresAtMillis, false, value), null);
        }
    }

    abstract void ask(NodeConnection server, byte[] key) throws IOException;

    abstract Found readReply(NodeConnection server, ItemRecord listed) throws IOException;

    /**
     * Reads the items as they are now.
     *
     * @param listed the items to read. Their flags and values are ignored. If the server does not tell expiry times,
     *     the result has the expiry times of this list
     */
    List<Found> read(NodeConnection server, List<ItemRecord> listed) throws IOException {
        for (ItemRecord item : listed) {
            ask(server, item.key());
        }
        List<Found> found = new ArrayList<>();
        for (ItemRecord item : listed) {
            found.add(readReply(server, item));
        }
        return found;
    }

    private static Found withListedExpiry(ItemRecord listed, String flags, byte[] value) {
        // Suppose the list says that a session expires at 12:00, a client touches the session, and the import reads it
        // at 12:01. Then the session exists, but its new expiry is unknown.
        return listed.expiresAtMillis() != ItemRecord.NEVER
                        && listed.expiresAtMillis() < System.currentTimeMillis() - SLACK_MILLIS
                ? new Found(null, "with a time to live that has changed meanwhile, so repeat the command")
                : Found.of(listed.key(), flags, listed.expiresAtMillis(), value);
    }

    private static void require(String reply, boolean isValue) throws IOException {
        if (!isValue) {
            throw new IOException("it answers \"" + reply + "\" when it is asked for a value");
        }
    }
}
