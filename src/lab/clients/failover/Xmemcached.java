import java.io.IOException;
import net.rubyeye.xmemcached.MemcachedClient;
import net.rubyeye.xmemcached.XMemcachedClientBuilder;
import net.rubyeye.xmemcached.utils.AddrUtil;

final class Xmemcached {
    static MemcachedClient client(String settings) throws IOException {
        if (!settings.equals("recipe")) {
            MemcachedClient cache = new XMemcachedClientBuilder(AddrUtil.getAddresses("127.0.0.1:11211")).build();
            if (settings.equals("timeout")) {
                cache.setOpTimeout(6000);
                cache.setHealSessionInterval(1);
            }
            return cache;
        }
        // page: begin
        XMemcachedClientBuilder builder = new XMemcachedClientBuilder(
                AddrUtil.getAddresses("10.0.0.1:11211 10.0.0.2:11211 10.0.0.3:11211"));
        builder.setConnectTimeout(1000);
        builder.setOpTimeout(6000);
        MemcachedClient cache = builder.build();
        // page: end
        return cache;
    }

    public static void main(String[] args) throws IOException {
        MemcachedClient client = client(args[0]);
        Trial.serve(new Trial.Cache() {
            @Override
            public boolean set(String key, String value) throws Exception {
                return client.set(key, 0, value);
            }

            @Override
            public boolean add(String key, String value) throws Exception {
                return client.add(key, 0, value);
            }

            @Override
            public long incr(String key) throws Exception {
                return client.incr(key, 1);
            }

            @Override
            public Object get(String key) throws Exception {
                return client.get(key);
            }
        });
    }
}
