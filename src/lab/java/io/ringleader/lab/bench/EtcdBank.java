package io.ringleader.lab.bench;

import static io.ringleader.lab.bench.EtcdDialect.FIELD_KEY;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_KV_VALUE;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_OPERATION_PUT;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_RANGE_KVS;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_TXN_SUCCESS;
import static io.ringleader.lab.bench.EtcdDialect.FIELD_VALUE;
import static io.ringleader.lab.bench.Protobuf.body;
import static io.ringleader.lab.bench.Protobuf.bodyAt;
import static io.ringleader.lab.bench.Protobuf.field;
import static io.ringleader.lab.bench.Protobuf.indexOf;
import static io.ringleader.lab.bench.Protobuf.joined;
import static io.ringleader.lab.bench.Protobuf.number;
import static io.ringleader.lab.bench.Protobuf.text;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Accounts in etcd. Each call is one {@code Txn}: if a comparison fails, the same request reads the accounts again. */
public final class EtcdBank implements Bank {
    // These are tags of fields, as in EtcdDialect. A field without a type is a varint.
    private static final int FIELD_TXN_COMPARE = 1 << 3 | 2;
    private static final int FIELD_TXN_FAILURE = 3 << 3 | 2;
    private static final int FIELD_TXN_SUCCEEDED = 2 << 3;
    private static final int FIELD_TXN_RESPONSES = 3 << 3 | 2;
    private static final int FIELD_OPERATION_RANGE = 1 << 3 | 2;
    private static final int FIELD_COMPARE_TARGET = 2 << 3;
    private static final int FIELD_COMPARE_KEY = 3 << 3 | 2;
    private static final int FIELD_COMPARE_MOD_REVISION = 6 << 3;
    private static final int FIELD_KV_MOD_REVISION = 3 << 3;

    private static final int TARGET_MOD_REVISION = 2;

    private final EtcdClient client;

    /** @param patience the limit for each read, and to connect */
    public EtcdBank(InetSocketAddress server, Duration patience) throws IOException {
        client = new EtcdClient(server, patience);
    }

    @Override
    public void open(List<String> keys, long balance) throws IOException {
        client.transact(joined(keys.stream().map(key -> put(key, balance)).toList()));
    }

    @Override
    public List<Account> read(List<String> keys) throws IOException {
        return accounts(client.transact(
                joined(keys.stream().map(key -> range(FIELD_TXN_SUCCESS, key)).toList())));
    }

    @Override
    public Optional<List<Account>> writeOrReread(List<Account> accounts) throws IOException {
        List<byte[]> fields = new ArrayList<>();
        for (Account account : accounts) {
            fields.add(field(
                    FIELD_TXN_COMPARE,
                    number(FIELD_COMPARE_TARGET, TARGET_MOD_REVISION),
                    text(FIELD_COMPARE_KEY, account.key()),
                    number(FIELD_COMPARE_MOD_REVISION, Math.toIntExact(account.version()))));
            fields.add(put(account.key(), account.balance()));
            fields.add(range(FIELD_TXN_FAILURE, account.key()));
        }
        byte[] answer = client.transact(joined(fields));
        // etcd omits a field that is false
        boolean hasSucceeded = EtcdDialect.find(answer, 0, answer.length, FIELD_TXN_SUCCEEDED) >= 0;
        return hasSucceeded ? Optional.empty() : Optional.of(accounts(answer));
    }

    private static byte[] put(String key, long balance) {
        return field(
                FIELD_TXN_SUCCESS,
                field(FIELD_OPERATION_PUT, text(FIELD_KEY, key), text(FIELD_VALUE, Long.toString(balance))));
    }

    private static byte[] range(int branch, String key) {
        return field(branch, field(FIELD_OPERATION_RANGE, text(FIELD_KEY, key)));
    }

    private static List<Account> accounts(byte[] answer) throws IOException {
        List<Account> accounts = new ArrayList<>();
        int at = indexOf(answer, FIELD_TXN_RESPONSES);
        while (at >= 0) {
            byte[] item = body(body(bodyAt(answer, at), FIELD_OPERATION_RANGE), FIELD_RANGE_KVS);
            accounts.add(new Account(
                    new String(body(item, FIELD_KEY), US_ASCII),
                    Long.parseLong(new String(body(item, FIELD_KV_VALUE), US_ASCII)),
                    EtcdDialect.varintAt(item, indexOf(item, FIELD_KV_MOD_REVISION))));
            at = EtcdDialect.find(answer, EtcdDialect.endOf(answer, at), answer.length, FIELD_TXN_RESPONSES);
        }
        return accounts;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
