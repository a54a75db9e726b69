package io.ringleader.node.peer;

import io.ringleader.node.replica.ReadRound;
import io.ringleader.raft.TermReport;
import io.ringleader.store.command.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the messages of read rounds for {@link PeerCodec}. */
final class ReadRoundCodec {
    static final int QUESTION = 72;
    static final int ANSWER = 73;

    private ReadRoundCodec() {}

    static void write(ByteWriter out, ReadRound message) {
        switch (message) {
            case ReadRound.Question question -> {
                writeHead(out, QUESTION, question.round(), question.partitions().size());
                for (ReadRound.Asked asked : question.partitions()) {
                    out.putInt(asked.partition());
                    out.putLong(asked.from());
                    out.putLong(asked.to());
                }
            }
            case ReadRound.Answer answer -> {
                writeHead(out, ANSWER, answer.round(), answer.partitions().size());
                for (ReadRound.Reported reported : answer.partitions()) {
                    out.putInt(reported.partition());
                    out.putLong(reported.report().from());
                    out.putLong(reported.report().to());
                    out.putLong(reported.report().term());
                    out.putLong(reported.report().readIndex());
                }
            }
        }
    }

    private static void writeHead(ByteWriter out, int kind, long round, int count) {
        out.putByte(kind);
        out.putLong(round);
        out.putInt(count);
    }

    static ReadRound read(int from, int kind, ByteBuffer in) {
        long round = in.getLong();
        int count = in.getInt();
        if (count < 1 || count > ReadRound.PARTITIONS_MAX) {
            throw new IllegalArgumentException("A read round of node " + from + " has " + count
                    + " partitions, but must have 1 to " + ReadRound.PARTITIONS_MAX + ".");
        }
        if (kind == QUESTION) {
            List<ReadRound.Asked> asked = new ArrayList<>(count);
            while (asked.size() < count) {
                asked.add(new ReadRound.Asked(in.getInt(), readSender(from, in), in.getLong()));
            }
            return new ReadRound.Question(round, asked);
        }
        List<ReadRound.Reported> reports = new ArrayList<>(count);
        while (reports.size() < count) {
            reports.add(new ReadRound.Reported(
                    in.getInt(), new TermReport(readSender(from, in), in.getLong(), in.getLong(), in.getLong())));
        }
        return new ReadRound.Answer(round, reports);
    }

    private static long readSender(int from, ByteBuffer in) {
        long server = in.getLong();
        PeerCodec.checkSender(from, server);
        return server;
    }
}
