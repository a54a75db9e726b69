import java.io.IOException;
import net.spy.memcached.AddrUtil;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.MemcachedClient;

final class Spymemcached {
    static MemcachedClient client(String settings) throws IOException {
        if (settings.equals("defaults")) {
            return new MemcachedClient(AddrUtil.getAddresses("127.0.0.1:11211"));
        }
        if (settings.equals("timeout")) {
            return new MemcachedClient(
                    new ConnectionFactoryBuilder().setOpTimeout(6000).setMaxReconnectDelay(1).build(),
                    AddrUtil.getAddresses("127.0.0.1:11211"));
        }
        // page: begin
        MemcachedClient cache = new MemcachedClient(
                new ConnectionFactoryBuilder().setOpTimeout(6000).build(),
                AddrUtil.getAddresses("10.0.0.1:11211 10.0.0.2:11211 10.0.0.3:11211"));
        // page: end
        return cache;
    }

    public static void main(String[] args) throws IOException {
        MemcachedClient client = client(args[0]);
        Trial.serve(new Trial.Cache() {
            @Override
            public boolean set(String key, String value) throws Exception {
                return client.set(key, 0, value).get();
            }

            @Override
            public boolean add(String key, String value) throws Exception {
                return client.add(key, 0, value).get();
            }

            @Override
            public long incr(String key) throws Exception {
                return client.incr(key, 1);
            }

            @Override
            public Object get(String key) {
                return client.get(key);
            }
        });
    }
}
