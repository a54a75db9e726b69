package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Bank;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.protocol.ReplyLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Accounts in Ringleader. A client reads them with a pipeline of {@code gets}, and writes them with a transaction of {@code cas}, or it lets the partitions count. */
final class RingleaderBank implements Bank {
    private final SocketClient client;
    private final boolean counts;

    /** @param counts whether a transfer is one request with {@code decr} and {@code incr} */
    RingleaderBank(InetSocketAddress server, Duration patience, boolean counts) throws IOException {
        this.counts = counts;
        client = new SocketClient(server, patience);
    }

    @Override
    public void open(List<String> keys, long balance) throws IOException {
        expect("STORED", transact(keys.stream().map(key -> command("set", key, balance, ""))));
    }

    @Override
    public List<Account> read(List<String> keys) throws IOException {
        client.send(keys.stream().map(key -> "gets " + key + "\r\n").collect(Collectors.joining()));
        List<Account> accounts = new ArrayList<>();
        for (String key : keys) {
            ReplyLine line = client.reply();
            if (!line.isItem()) {
                throw new IOException("The answer to \"gets " + key + "\" is \"" + line.text() + "\".");
            }
            accounts.add(new Account(
                    key,
                    Long.parseLong(client.blockOf(line).strip()),
                    line.cas().orElseThrow()));
            expect("END", client.line());
        }
        return accounts;
    }

    @Override
    public Optional<List<Account>> writeOrReread(List<Account> accounts) throws IOException {
        String answer = transact(
                accounts.stream().map(each -> command("cas", each.key(), each.balance(), " " + each.version())));
        if (answer.equals("NOT_STORED")) {
            return Optional.of(read(accounts.stream().map(Account::key).toList()));
        }
        expect("STORED", answer);
        return Optional.empty();
    }

    @Override
    public boolean tryToMoveWithoutReading(String source, String target) throws IOException {
        if (counts) {
            expect("STORED", transact(Stream.of("decr " + source + " 1\r\n", "incr " + target + " 1\r\n")));
        }
        return counts;
    }

    private static String command(String verb, String key, long balance, String suffix) {
        String value = Long.toString(balance);
        return verb + " " + key + " 0 0 " + value.length() + suffix + "\r\n" + value + "\r\n";
    }

    private String transact(Stream<String> commands) throws IOException {
        return client.store("append", "ringleader:transaction", commands.collect(Collectors.joining()));
    }

    private static void expect(String expected, String answer) throws IOException {
        if (!answer.equals(expected)) {
            throw new IOException("The answer is \"" + answer + "\" instead of " + expected + ".");
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
