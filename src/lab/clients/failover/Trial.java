import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/** Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY. */
final class Trial {
    interface Cache {
        boolean set(String key, String value) throws Exception;

        Object get(String key) throws Exception;
    }

    static void serve(Cache cache) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            String answer;
            try {
                if (words[0].equals("set")) {
                    answer = cache.set(words[1], words[2]) ? "ok" : "error not stored";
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
