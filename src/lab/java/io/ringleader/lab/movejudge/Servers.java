package io.ringleader.lab.movejudge;

import io.ringleader.lab.movejudge.Host.Reply;
import io.ringleader.lab.movejudge.Story.OfServer;
import io.ringleader.lab.project.Group;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The six servers, and the network that brings them commands. It loses commands and replies, and delivers late copies. */
final class Servers {
    private static final int SHARDS_TICK_MILLIS = 100;
    private static final int COPY_DELAY_MAX_MILLIS = 2_000;
    private static final int IN_FLIGHT_MAX = 2_000;

    private final World world;
    private final List<Group> groups;
    private final Map<OfServer, Host> running = new LinkedHashMap<>();
    private boolean hasFaults;
    private int inFlight;

    Servers(World world, List<Group> groups) {
        this.world = world;
        this.groups = groups;
    }

    void startAll() {
        Ledger.GROUPS.forEach(group -> Group.IDS.forEach(id -> start(new OfServer(group, id))));
    }

    private void start(OfServer server) {
        Group group = groups.get(server.group());
        group.start(server.id());
        running.put(
                server,
                new Host(
                        world,
                        server,
                        group,
                        expire -> toLeader(server.group(), world.commands().client(expire), _ -> {})));
    }

    void crash(OfServer server, int downMillis) {
        if (running.containsKey(server)) {
            running.remove(server).crash();
            groups.get(server.group()).crash(server.id());
            world.story().tell(server, server + " crashes");
            world.after(downMillis, () -> start(server));
        }
    }

    /** Clients still reach the server. */
    void isolate(OfServer server, int millis) {
        Group group = groups.get(server.group());
        group.isolate(server.id());
        world.story().tell(server, server + " is cut off from its group");
        world.after(millis, () -> group.isolate(0));
    }

    boolean hasFaults() {
        return hasFaults;
    }

    void setFaults(boolean on) {
        hasFaults = on;
        for (Group group : groups) {
            group.setFaults(on);
            group.isolate(0);
        }
    }

    void passMillisecond() {
        groups.forEach(Group::passMillisecond);
        running.forEach((server, host) -> {
            host.backlog.submitUntil(() -> groups.get(server.group()).isBusy(server.id()));
            host.tickApplier();
            if (world.now() % SHARDS_TICK_MILLIS == 0 && isLeader(server)) {
                host.tickShards((group, command, onReply) -> {
                    if (!Ledger.GROUPS.contains(group) || command == null || command.isEmpty() || onReply == null) {
                        throw new IllegalArgumentException("groups.send needs the group 0 or 1, a command and onReply");
                    }
                    toLeader(group, command, reply -> host.ifUp(() -> onReply.accept(reply.text())));
                });
            }
        });
    }

    private boolean isLeader(OfServer server) {
        return groups.get(server.group()).isLeader(server.id());
    }

    /** Returns one of the servers that believe that they lead the group, or else any server. */
    OfServer leaderOf(int group) {
        List<OfServer> all =
                Group.IDS.stream().map(id -> new OfServer(group, id)).toList();
        List<OfServer> leaders = all.stream().filter(this::isLeader).toList();
        List<OfServer> choices = leaders.isEmpty() ? all : leaders;
        return choices.get(world.random().nextInt(choices.size()));
    }

    int commitIndex(int group) {
        return Group.IDS.stream().mapToInt(groups.get(group)::commitIndex).max().orElseThrow();
    }

    /** Returns the length of the group's newest saved state. */
    int stateLength(int group) {
        return running.entrySet().stream()
                .filter(each -> each.getKey().group() == group)
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(Host::applied))
                .orElseThrow()
                .save()
                .length();
    }

    void toLeader(int group, String command, Consumer<Reply> onReply) {
        send(leaderOf(group), command, false, onReply, () -> {});
    }

    /** Each callback may run late, twice or never. */
    void send(OfServer server, String command, boolean isRead, Consumer<Reply> onReply, Runnable onRefusal) {
        world.ledger().noteSent(command);
        Runnable arrive = () -> {
            Host host = running.get(server);
            Runnable submit = () -> {
                var _ = host.submit(command, isRead)
                        .whenComplete(
                                (reply, failure) -> travel(failure == null ? () -> onReply.accept(reply) : onRefusal));
            };
            if (host == null || !host.backlog.offer(command, isRead, submit)) {
                travel(onRefusal);
            }
        };
        travel(arrive);
        if (hasFaults && world.oneIn(5)) {
            world.after(world.random().nextInt(COPY_DELAY_MAX_MILLIS), arrive);
        }
    }

    private void travel(Runnable arrive) {
        if (inFlight == IN_FLIGHT_MAX) {
            throw world.story()
                    .failHere("Your code floods the network: " + inFlight + " messages are in flight.\n  Check whether"
                            + " each reply causes more commands.");
        }
        if (!hasFaults || !world.oneIn(15)) {
            inFlight++;
            world.after(1 + world.random().nextInt(10), () -> {
                inFlight--;
                arrive.run();
            });
        }
    }
}
