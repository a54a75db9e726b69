package io.ringleader.lab.bench;

import static io.ringleader.lab.bench.EtcdDialect.FIELD_KEY;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_KV_VALUE;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_VALUE;
import static io.ringleader.lab.bench.Protobuf.body;
import static io.ringleader.lab.bench.Protobuf.field;
import static io.ringleader.lab.bench.Protobuf.joined;
import static io.ringleader.lab.bench.Protobuf.text;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** A client of etcd's watch stream and of its lock service. All locks of a client share one lease. */
public final class EtcdCoordination implements Coordination {
    // These are tags of fields, as in EtcdDialect. A field without a type is a varint.
    private static final int FIELD_WATCH_CREATE = 1 << 3 | 2;
    private static final int FIELD_WATCH_EVENTS = 11 << 3 | 2;
    private static final int FIELD_EVENT_KV = 2 << 3 | 2;
    private static final int FIELD_LEASE_TTL = 1 << 3;
    /** The same in a {@code LeaseGrantResponse} and in a {@code LockRequest}. */
    private static final int FIELD_LEASE_ID = 2 << 3;

    private static final int FIELD_LOCK_NAME = 1 << 3 | 2;
    private static final int FIELD_LOCK_KEY = 2 << 3 | 2;

    private static final int LEASE_SECONDS = 3_600;

    private final EtcdClient client;

    /** The whole field. Null until the first lock. */
    private byte[] lease;

    private byte[] keyOfLock;
    private byte[] event;

    /** @param patience the limit for each read, and to connect */
    public EtcdCoordination(InetSocketAddress server, Duration patience) throws IOException {
        client = new EtcdClient(server, patience);
    }

    @Override
    public void set(String key, String value) throws IOException {
        client.call("/etcdserverpb.KV/Put", joined(List.of(text(FIELD_KEY, key), text(FIELD_VALUE, value))));
    }

    @Override
    public void watch(String key) throws IOException {
        client.send("/etcdserverpb.Watch/Watch", field(FIELD_WATCH_CREATE, text(FIELD_KEY, key)));
        client.nextOfStream(); // etcd confirms the watch
    }

    @Override
    public void awaitChange() throws IOException {
        event = body(client.nextOfStream(), FIELD_WATCH_EVENTS);
    }

    @Override
    public String newValue() throws IOException {
        return new String(body(body(event, FIELD_EVENT_KV), FIELD_KV_VALUE), US_ASCII);
    }

    @Override
    public void lock(String name) throws IOException {
        if (lease == null) {
            byte[] granted =
                    client.call("/etcdserverpb.Lease/LeaseGrant", Protobuf.number(FIELD_LEASE_TTL, LEASE_SECONDS));
            int at = Protobuf.indexOf(granted, FIELD_LEASE_ID);
            lease = Arrays.copyOfRange(granted, at - 1, EtcdDialect.bodyOf(granted, at));
        }
        byte[] answer = client.call("/v3lockpb.Lock/Lock", joined(List.of(text(FIELD_LOCK_NAME, name), lease)));
        keyOfLock = body(answer, FIELD_LOCK_KEY);
    }

    @Override
    public void unlock(String name) throws IOException {
        client.call("/v3lockpb.Lock/Unlock", field(FIELD_KEY, keyOfLock));
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
