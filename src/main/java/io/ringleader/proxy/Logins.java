package io.ringleader.proxy;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Chooses the user as whom a proxy logs in at a node. The nodes need to know only one user of the proxy's file. Suppose an
 * operator adds a user for a second application, only at the proxy: the next link must still be accepted.
 */
final class Logins {
    record Login(String user, String password) {
        /** Leaves out the password, because this text may be logged. */
        @Override
        public String toString() {
            return "the user \"" + user + "\"";
        }
    }

    private NavigableMap<String, String> passwords;

    /** The login that a node has last accepted. */
    private Optional<Login> accepted = Optional.empty();

    Logins(Map<String, String> passwords) {
        this.passwords = new TreeMap<>(passwords);
    }

    /** Replaces the users. Returns the last accepted login if the new users lack it. */
    Optional<Login> replace(Map<String, String> users) {
        passwords = new TreeMap<>(users);
        return accepted.filter(Predicate.not(login -> login.password.equals(users.get(login.user))));
    }

    void onAccepted(Login login) {
        accepted = Optional.of(login);
    }

    /**
     * Returns the login for the next attempt at an address; empty if the proxy has no users. The first attempt uses the last
     * accepted user. After refusals, all users take turns.
     *
     * @param refused the login that the node at this address has last refused
     */
    Optional<Login> next(Optional<Login> refused) {
        Optional<String> user = refused.isPresent()
                ? refused.map(login -> passwords.higherKey(login.user))
                : accepted.map(Login::user).filter(passwords::containsKey);
        return user.or(() -> passwords.keySet().stream().findFirst()).map(name -> new Login(name, passwords.get(name)));
    }
}
