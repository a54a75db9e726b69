package io.ringleader.lab.bench;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Sends one request at a time to etcd by gRPC, and waits for its answer. Not thread-safe. */
final class EtcdClient implements Closeable, Dialect.Answers {
    private static final int MESSAGE_MAX_BYTES = EtcdDialect.VALUE_MAX_BYTES;

    private final EtcdDialect dialect = new EtcdDialect(new Contents(0, MESSAGE_MAX_BYTES), false, 1, WrittenKeys.ONE);
    private final Socket socket = new Socket();
    private final ByteBuffer out = ByteBuffer.allocate(dialect.requestMaxBytes(MESSAGE_MAX_BYTES));
    private final byte[] in = new byte[dialect.answerMaxBytes(MESSAGE_MAX_BYTES)];
    private int inBytes;
    private long sent;
    private long answered;
    /** Null unless the last request has failed. */
    private String error;

    EtcdClient(InetSocketAddress server, Duration patience) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) patience.toMillis());
            socket.connect(server, (int) patience.toMillis());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        dialect.begin(out);
    }

    /** Sends an encoded {@code TxnRequest}, and returns the {@code TxnResponse}. */
    byte[] transact(byte[] request) throws IOException {
        return call("/etcdserverpb.KV/Txn", request);
    }

    /** Sends an encoded request to the gRPC method with this path, and returns the response. */
    byte[] call(String path, byte[] request) throws IOException {
        send(path, request);
        while (answered < sent) {
            exchange();
        }
        if (error != null) {
            throw new IOException("etcd answered " + path + " with " + error + ".");
        }
        return dialect.answer(sent - 1);
    }

    /** The request leaves when the caller waits for its answer. */
    void send(String path, byte[] request) throws IOException {
        while (!dialect.isReady(dialect.requestMaxBytes(request.length))) {
            exchange();
        }
        dialect.call(sent++, path, request, out);
    }

    /** Waits for the next message with which etcd answers the last request. */
    byte[] nextOfStream() throws IOException {
        while (answered < sent) {
            byte[] message = dialect.takeMessage(sent - 1);
            if (message != null) {
                return message;
            }
            exchange();
        }
        throw new EOFException("etcd ended the stream.");
    }

    private void exchange() throws IOException {
        socket.getOutputStream().write(out.array(), out.arrayOffset(), out.position());
        out.clear();
        int read = socket.getInputStream().read(in, inBytes, in.length - inBytes);
        if (read < 0) {
            throw new EOFException("etcd closed the connection.");
        }
        try {
            int parsed = dialect.parse(in, 0, inBytes + read, out, this);
            inBytes += read - parsed;
            System.arraycopy(in, parsed, in, 0, inBytes);
        } catch (Dialect.ProtocolException e) {
            throw new IOException("etcd sent " + e.getMessage() + ".", e);
        }
    }

    @Override
    public long oldest() {
        return answered < sent ? answered : -1;
    }

    @Override
    public boolean isGet(long sequence) {
        return false;
    }

    @Override
    public long key(long sequence) {
        throw new IllegalStateException("The dialect needs only the keys of gets.");
    }

    @Override
    public void answered(long sequence, AnswerKind kind, String text) {
        if (sequence == oldest()) {
            answered++;
            error = text;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
