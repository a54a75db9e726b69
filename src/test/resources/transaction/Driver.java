import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.ConnectionFactoryBuilder.Protocol;
import net.spy.memcached.MemcachedClient;
import net.spy.memcached.transcoders.SerializingTranscoder;

/** Commits a transaction for each line of the input. TransactionDriver explains the lines. */
public final class Driver {
    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // the library logs there
        int port = Integer.parseInt(arguments[0]);
        SerializingTranscoder neverCompresses = new SerializingTranscoder();
        neverCompresses.setCompressionThreshold(Integer.MAX_VALUE);
        Map<String, MemcachedClient> clients = Map.of(
                "text", connect(Protocol.TEXT, new SerializingTranscoder(), port),
                "binary", connect(Protocol.BINARY, new SerializingTranscoder(), port),
                "uncompressed", connect(Protocol.TEXT, neverCompresses, port),
                "cancelled", connect(Protocol.BINARY, new SerializingTranscoder(), port),
                "impatient", connect(Protocol.TEXT, new SerializingTranscoder(), port, 1_000));
        for (Scanner lines = new Scanner(System.in, UTF_8); lines.hasNextLine(); ) {
            String[] commands = lines.nextLine().split(";");
            MemcachedClient client = clients.get(commands[0]);
            try {
                Transaction transaction = new Transaction(client);
                for (int i = 1; i < commands.length; i++) {
                    call(client, transaction, commands[i].split(" "));
                }
                answers.println(
                        commands[0].equals("cancelled")
                                ? commitUntilNextLine(transaction, lines)
                                : transaction.commit());
            } catch (InvocationTargetException e) {
                answers.println("refused " + e.getCause().getMessage());
            } catch (IllegalArgumentException e) {
                answers.println("refused");
            } catch (ExecutionException | RuntimeException e) {
                answers.println("failed " + e.getMessage());
            }
        }
    }

    private static String commitUntilNextLine(Transaction transaction, Scanner lines) throws Exception {
        try (ExecutorService tasks = Executors.newSingleThreadExecutor()) {
            Future<Boolean> task = tasks.submit(transaction::commit);
            return lines.nextLine().equals("cancel") && task.cancel(true)
                    ? "cancelled"
                    : task.get().toString();
        }
    }

    private static MemcachedClient connect(Protocol protocol, SerializingTranscoder transcoder, int port)
            throws IOException {
        return connect(protocol, transcoder, port, 30_000);
    }

    private static MemcachedClient connect(
            Protocol protocol, SerializingTranscoder transcoder, int port, int timeoutMillis) throws IOException {
        return new MemcachedClient(
                new ConnectionFactoryBuilder()
                        .setProtocol(protocol)
                        .setTranscoder(transcoder)
                        .setOpTimeout(timeoutMillis)
                        .setDaemon(true)
                        .build(),
                List.of(new InetSocketAddress("127.0.0.1", port)));
    }

    private static void call(MemcachedClient client, Transaction transaction, String[] words) throws Exception {
        if (words[0].equals("plainSet")) {
            client.set(text(words[1].split(":")[1]), 0, text(words[2].split(":")[1]))
                    .get();
            return;
        }
        String name = words[0].equals("wait") ? "waitUpTo" : words[0];
        Method method = Arrays.stream(Transaction.class.getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == words.length - 1)
                .findFirst()
                .orElseThrow();
        Object[] values = new Object[words.length - 1];
        for (int i = 0; i < values.length; i++) {
            String[] word = words[i + 1].split(":", 2);
            values[i] = switch (word[0]) {
                case "number" ->
                    words[0].equals("wait") ? Duration.ofMillis(Long.parseLong(word[1])) : Long.valueOf(word[1]);
                case "uncompressed" -> true;
                case "id" -> client.gets(text(word[1])).getCas();
                default ->
                    method.getParameterTypes()[i] == byte[].class
                            ? HexFormat.of().parseHex(word[1])
                            : text(word[1]);
            };
        }
        method.invoke(transaction, values);
    }

    private static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), UTF_8);
    }
}
