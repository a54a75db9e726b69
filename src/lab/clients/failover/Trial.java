import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/** Executes the commands of users.py with a client library. */
final class Trial {
    interface Cache {
        boolean set(String key, String value) throws Exception;

        boolean add(String key, String value) throws Exception;

        long incr(String key) throws Exception;

        Object get(String key) throws Exception;
    }

    static void serve(Cache cache) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            String answer;
            try {
                if (words[0].equals("set")) {
                    answer = cache.set(words[1], words[2]) ? "ok" : "refused";
                } else if (words[0].equals("add")) {
                    answer = cache.add(words[1], words[2]) ? "ok" : "refused";
                } else if (words[0].equals("incr")) {
                    answer = cache.incr(words[1]) > 0 ? "ok" : "refused";
                } else {
                    Object found = cache.get(words[1]);
                    answer = found == null ? "miss" : "value " + found;
                }
            } catch (Exception e) {
                answer = ("error " + e).replace('\n', ' ');
            }
            System.out.println(answer);
        }
        System.exit(0);
    }
}
