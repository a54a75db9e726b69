package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.driver.Replica;
import io.ringleader.driver.StateMachine;
import io.ringleader.raft.Created;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Hands out numbered tickets, and never a number twice. Arguments: a directory, and the first of three ports. */
public final class Tickets implements StateMachine {
    private long issued;

    @Override
    public byte[] apply(byte[] name) {
        issued++;
        return (new String(name, UTF_8) + " has ticket " + issued).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] question) {
        return Long.toString(issued).getBytes(UTF_8);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(Long.toString(issued).getBytes(UTF_8));
    }

    @Override
    public void load(InputStream in) throws IOException {
        issued = Long.parseLong(new String(in.readAllBytes(), UTF_8));
    }

    private static Replica start(long id, String directory, int firstPort) throws IOException {
        return Replica.start(
                Path.of(directory, "replica-" + id),
                Created.voter(id, List.of(101L, 102L, 103L)),
                replica -> new InetSocketAddress("127.0.0.1", firstPort + (int) replica - 101),
                new Tickets());
    }

    public static void main(String[] arguments) throws IOException {
        int port = Integer.parseInt(arguments[1]);
        try (Replica one = start(101, arguments[0], port);
                Replica two = start(102, arguments[0], port);
                Replica three = start(103, arguments[0], port)) {
            for (Replica replica : List.of(one, two, three)) {
                byte[] result = replica.submit("Ada".getBytes(UTF_8)).join();
                System.out.println(new String(result, UTF_8));
            }
            byte[] count = three.read(new byte[0]).join();
            System.out.println(new String(count, UTF_8) + " tickets, " + three.status());
        }
    }
}
