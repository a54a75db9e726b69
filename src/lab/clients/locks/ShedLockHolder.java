import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.memcached.spy.MemcachedLockProvider;
import net.spy.memcached.AddrUtil;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.MemcachedClient;

/** Takes and releases locks with ShedLock, as run.py says. */
final class ShedLockHolder {
    public static void main(String[] args) throws IOException {
        // page: begin
        LockProvider provider = new MemcachedLockProvider(new MemcachedClient(
                new ConnectionFactoryBuilder().setOpTimeout(6000).build(), AddrUtil.getAddresses("127.0.0.1:11211")));
        // page: end
        Map<String, SimpleLock> held = new HashMap<>();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String name = line.split(" ")[1];
            try {
                if (line.startsWith("lock ")) {
                    Optional<SimpleLock> lock = provider.lock(
                            new LockConfiguration(Instant.now(), name, Duration.ofMinutes(10), Duration.ZERO));
                    lock.ifPresent(taken -> held.put(name, taken));
                    System.out.println(lock.isPresent() ? "taken" : "busy");
                } else {
                    held.remove(name).unlock();
                    System.out.println("released");
                }
            } catch (RuntimeException e) {
                System.out.println(("error " + e).replace('\n', ' '));
            }
        }
        System.exit(0);
    }
}
