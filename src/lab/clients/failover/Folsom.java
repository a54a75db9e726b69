import com.spotify.folsom.AsciiMemcacheClient;
import com.spotify.folsom.MemcacheClientBuilder;
import com.spotify.folsom.MemcacheStatus;
import java.io.IOException;

final class Folsom {
    static AsciiMemcacheClient<String> client(String settings) {
        MemcacheClientBuilder<String> builder = MemcacheClientBuilder.newStringClient().withAddress("127.0.0.1", 11211);
        if (!settings.equals("defaults")) {
            builder.withRequestTimeoutMillis(6000).withRetry(false).withBackoff(attempt -> 50);
        }
        return builder.connectAscii();
    }

    public static void main(String[] args) throws IOException {
        AsciiMemcacheClient<String> client = client(args[0]);
        Trial.serve(new Trial.Cache() {
            @Override
            public boolean set(String key, String value) {
                return client.set(key, value, 0).toCompletableFuture().join() == MemcacheStatus.OK;
            }

            @Override
            public boolean add(String key, String value) {
                return client.add(key, value, 0).toCompletableFuture().join() == MemcacheStatus.OK;
            }

            @Override
            public long incr(String key) {
                return client.incr(key, 1).toCompletableFuture().join();
            }

            @Override
            public Object get(String key) {
                return client.get(key).toCompletableFuture().join();
            }
        });
    }
}
