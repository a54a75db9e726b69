package io.ringleader.memcached;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The users that may log in, with the text or the binary protocol. Any thread may use this object.
 *
 * <p>The duration of a check depends on the number of users and the lengths of the input, but not on how much of the
 * input is right. So an attacker cannot use the duration to guess a password.
 */
public final class Credentials {
    private record User(byte[] name, byte[] password) {}

    /** Shared with the objects that {@link #forClient} returns, so that {@link #set} reaches open connections. */
    private final AtomicReference<List<User>> users;

    private final boolean areRequired;
    private final boolean trustsLocalClients;

    /** @param passwords see {@link #set} */
    public Credentials(Map<String, String> passwords) {
        this(passwords, true);
    }

    /** @param areRequired false if clients are served without a login, too */
    public Credentials(Map<String, String> passwords, boolean areRequired) {
        this(new AtomicReference<>(), areRequired, false);
        set(passwords);
    }

    private Credentials(AtomicReference<List<User>> users, boolean areRequired, boolean trustsLocalClients) {
        this.users = users;
        this.areRequired = areRequired;
        this.trustsLocalClients = trustsLocalClients;
    }

    /** Returns the same users, but clients on loopback and on unix sockets need no login. */
    public Credentials trustingLocalClients() {
        return new Credentials(users, areRequired, true);
    }

    /** Returns the rules for one connection. A trusted client may still log in, so its password never becomes an item. */
    public Credentials forClient(boolean isLocal) {
        return trustsLocalClients && isLocal ? new Credentials(users, false, true) : this;
    }

    boolean trustsLocalClients() {
        return trustsLocalClients;
    }

    public boolean areRequired() {
        return areRequired;
    }

    /** Whether there is such a user. Used only if logins are optional, because it tells which names exist. */
    boolean knows(byte[] name) {
        return users.get().stream().anyMatch(user -> Arrays.equals(name, user.name));
    }

    /**
     * Replaces all users. Clients that have logged in before stay logged in.
     *
     * @param passwords the password of each user name. Names and passwords are compared as UTF-8
     */
    public void set(Map<String, String> passwords) {
        users.set(passwords.entrySet().stream()
                .map(user -> new User(
                        user.getKey().getBytes(StandardCharsets.UTF_8),
                        user.getValue().getBytes(StandardCharsets.UTF_8)))
                .toList());
    }

    /** Whether there is such a user and this is the password. */
    boolean accept(byte[] name, byte[] password) {
        boolean accepted = false;
        for (User user : users.get()) {
            // Always compare both the name and the password, with every user, so that the time does not depend on the
            // result.
            boolean sameName = MessageDigest.isEqual(name, user.name);
            boolean samePassword = MessageDigest.isEqual(password, user.password);
            accepted |= sameName & samePassword;
        }
        return accepted;
    }

    /**
     * Checks a message of SASL PLAIN (RFC 4616): the identity to act as, a NUL, the name, a NUL, the password. The
     * identity must be empty or equal to the name, because no user may act as another one. Returns false for a
     * malformed message, too.
     */
    boolean acceptPlain(byte[] message, int offset, int length) {
        int end = offset + length;
        int first = indexOfNul(message, offset, end);
        int second = first < 0 ? -1 : indexOfNul(message, first + 1, end);
        if (second < 0) {
            return false;
        }
        byte[] identity = Arrays.copyOfRange(message, offset, first);
        byte[] name = Arrays.copyOfRange(message, first + 1, second);
        boolean self = identity.length == 0 || Arrays.equals(identity, name);
        return accept(name, Arrays.copyOfRange(message, second + 1, end)) && self;
    }

    private static int indexOfNul(byte[] bytes, int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes[at] == 0) {
                return at;
            }
        }
        return -1;
    }

    /** Contains no names or passwords, because this text may be logged. */
    @Override
    public String toString() {
        return "Credentials of " + users.get().size() + " users";
    }
}
