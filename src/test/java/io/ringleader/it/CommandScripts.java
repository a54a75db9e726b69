package io.ringleader.it;

import io.ringleader.it.CommandScript.Ending;
import io.ringleader.it.CommandScript.Packet;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/**
 * The kinds of random scripts. A failing script can be reduced to fewer packets, commands, pauses, flags and fields.
 */
enum CommandScripts {
    CLASSIC {
        @Override
        Arbitrary<List<Packet>> packets() {
            return textPackets(Arbitraries.randomValue(random -> new ClassicCommands(random).command()));
        }
    },
    /** Meta commands, mixed with classic commands on the same items. */
    META {
        @Override
        Arbitrary<List<Packet>> packets() {
            return textPackets(MetaCommands.commands());
        }
    },
    BINARY {
        @Override
        Arbitrary<List<Packet>> packets() {
            return binaryPackets(BinaryCommands.commands());
        }
    },
    /** All protocols on the same items. Each packet has one protocol. */
    MIXED {
        @Override
        Arbitrary<List<Packet>> packets() {
            return Arbitraries.oneOf(
                    binaryPackets(BinaryCommands.commandsBesideMeta()),
                    textPackets(MetaCommands.commands()),
                    textPackets(MetaCommands.classicCommands()));
        }
    };

    private static final int PACKETS_MAX = 6;
    private static final int COMMANDS_MAX = 8;
    private static final int PAUSES_MAX = 3;
    private static final int PLACES = 1000;

    /** Random commands for one connection, divided into one or more packets. */
    abstract Arbitrary<List<Packet>> packets();

    Arbitrary<CommandScript> scripts() {
        return packets().list().ofMinSize(1).ofMaxSize(PACKETS_MAX).map(rounds -> {
            List<Packet> packets = new ArrayList<>();
            rounds.forEach(packets::addAll);
            return new CommandScript(packets);
        });
    }

    private static Arbitrary<List<Packet>> textPackets(Arbitrary<String> commands) {
        Arbitrary<List<Packet>> usual =
                broken(commands).list().ofMinSize(1).ofMaxSize(COMMANDS_MAX).map(list -> split(list, Ending.OPEN));
        Arbitrary<List<Packet>> closing = broken(Arbitraries.of(ClassicCommands.CLOSING))
                .map(command -> List.of(new Packet(List.of(command), Ending.CLOSED)));
        Arbitrary<List<Packet>> alone = broken(Arbitraries.of(
                        ClassicCommands.LONG_KEY_IN_GET,
                        ClassicCommands.LONG_KEY_IN_GET,
                        ClassicCommands.TOO_LARGE,
                        MetaCommands.TOO_LARGE))
                .map(command -> List.of(Packet.of(command)));
        return Arbitraries.frequencyOf(Tuple.of(94, usual), Tuple.of(3, closing), Tuple.of(3, alone));
    }

    private static Arbitrary<List<Packet>> binaryPackets(Arbitrary<String> any) {
        Arbitrary<List<String>> commands = any.list().ofMinSize(1).ofMaxSize(COMMANDS_MAX);
        Arbitrary<List<Packet>> usual = commands.map(list -> split(list, Ending.OPEN));
        Arbitrary<List<Packet>> refused = Combinators.combine(commands, BinaryCommands.refused())
                .as((list, last) -> split(with(list, last), Ending.REFUSED));
        // Only a noop comes before such a request, because memcached may discard the answers to other requests. The
        // noop makes the connection a binary one.
        Arbitrary<List<Packet>> closing =
                BinaryCommands.closing().map(last -> split(List.of(BinaryCommands.NOOP, last), Ending.CLOSED));
        return Arbitraries.frequencyOf(Tuple.of(90, usual), Tuple.of(7, refused), Tuple.of(3, closing));
    }

    private static List<String> with(List<String> list, String last) {
        List<String> longer = new ArrayList<>(list);
        longer.add(last);
        return longer;
    }

    /**
     * Divides the commands into packets. {@link Difference#endsPacket} says where a new packet must begin.
     * A command with an invalid length ends the connection, so it gets a packet of its own, without pauses.
     */
    private static List<Packet> split(List<String> list, Ending ending) {
        List<Packet> packets = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        for (String command : list) {
            boolean closes = OlderMemcached.hasInvalidLength(command);
            if (!commands.isEmpty() && (closes || Difference.endsPacket(commands, command))) {
                packets.add(new Packet(List.copyOf(commands), Ending.OPEN));
                commands.clear();
            }
            if (closes) {
                packets.add(new Packet(List.of(command.replace("\\|", "")), Ending.CLOSED));
            } else {
                commands.add(command);
            }
        }
        if (!commands.isEmpty()) {
            packets.add(new Packet(List.copyOf(commands), ending));
        }
        return packets;
    }

    /** Sometimes puts pauses into a text command. */
    private static Arbitrary<String> broken(Arbitrary<String> commands) {
        Arbitrary<List<Integer>> pauses = Arbitraries.frequencyOf(
                Tuple.of(7, Arbitraries.just(List.of())),
                Tuple.of(
                        1,
                        Arbitraries.integers()
                                .between(0, PLACES)
                                .withoutEdgeCases()
                                .list()
                                .ofMinSize(1)
                                .ofMaxSize(PAUSES_MAX)));
        return Combinators.combine(commands, pauses).as(CommandScripts::withPauses);
    }

    /** @param places of the pauses, in thousandths of the length */
    private static String withPauses(String command, List<Integer> places) {
        StringBuilder text = new StringBuilder(command);
        for (int place : places) {
            int at = (int) ((long) text.length() * place / PLACES);
            if (!withinEscape(text, at)) {
                text.insert(at, "\\|");
            }
        }
        return text.toString();
    }

    private static boolean withinEscape(StringBuilder text, int at) {
        int open = text.lastIndexOf("{", at - 1);
        if (open >= 0 && text.indexOf("}", open) >= at) {
            return true;
        }
        for (int back = 1; back <= 3 && back <= at; back++) {
            if (text.charAt(at - back) == '\\') {
                return true;
            }
        }
        return false;
    }
}
