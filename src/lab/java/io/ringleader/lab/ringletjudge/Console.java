package io.ringleader.lab.ringletjudge;

import io.ringleader.lab.project.Mistake;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** {@code java -jar judge.jar cluster} runs the student's own cluster for telnet, and takes commands from the keyboard. */
final class Console {
    private static final String COMMANDS = """
            Type one of these commands here:
              kill 5     kills node 5, as "kill -9" does
              start 5    starts node 5 again
              join       lets node 6 join (stage 5)
              quit       stops all nodes, as Ctrl-C does""";

    private final Nodes nodes;
    private boolean hasJoiner;

    /** The next node that must start with the new cluster file. */
    private int nextToRestart = 1;

    private Console(Nodes nodes) {
        this.nodes = nodes;
    }

    static void run(Path classes, Path directory, int firstPort) throws IOException, InterruptedException {
        if (firstPort < 1 || firstPort > 65_536 - Nodes.PORTS || !Nodes.arePortsFree(firstPort)) {
            throw new Mistake(
                    "The cluster needs the " + Nodes.PORTS + " ports from " + firstPort + " on, but cannot get"
                            + " them all. Stop your other cluster, or choose other ports: java -jar judge.jar cluster 8210");
        }
        try (Nodes nodes = new Nodes(classes, directory, firstPort)) {
            Console console = new Console(nodes);
            console.start(Nodes.FOUNDERS);
            System.out.println("""

                    Your cluster is ready, and empty. Its logs are in %s. In another terminal, type the left column:

                      telnet 127.0.0.1 %d
                      set visits 0 0 1
                      1                       STORED
                      incr visits 1           2
                      where visits            partition 1, nodes [3, 4, 5], leader node ...

                    %s""".formatted(directory, firstPort, COMMANDS));
            console.serve();
        } catch (Damage e) {
            throw new Mistake(e.getMessage());
        }
    }

    private void serve() throws IOException, InterruptedException {
        BufferedReader keyboard = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = keyboard.readLine(); line != null; line = keyboard.readLine()) {
            if (line.strip().equals("quit")) {
                return;
            }
            try {
                nodes.checkProcesses();
                execute(line.strip().split(" +"));
            } catch (Damage e) {
                System.out.println(e.getMessage());
            }
        }
        Thread.currentThread().join(); // without a keyboard, the cluster runs until this process is killed
    }

    private void execute(String[] words) throws IOException, InterruptedException {
        String line = String.join(" ", words);
        if (line.equals("join") && nextToRestart <= Nodes.JOINER) {
            join();
        } else if (line.matches("(kill|start) " + (hasJoiner ? "[1-6]" : "[1-5]"))) {
            int node = Integer.parseInt(words[1]);
            nodes.kill(node);
            if (words[0].equals("start")) {
                start(List.of(node));
            } else {
                System.out.println("Node " + node + " is dead.");
            }
        } else {
            System.out.println(COMMANDS);
        }
    }

    /** Node 6 starts last, because a node with the old cluster file does not know its address. */
    private void join() throws IOException, InterruptedException {
        if (!hasJoiner) {
            nodes.addJoinerToFile();
            hasJoiner = true;
        }
        System.out.println(
                "Each node restarts with the new cluster file, so you must connect again. Then node 6 starts.");
        try {
            for (; nextToRestart <= Nodes.JOINER; nextToRestart++) {
                nodes.kill(nextToRestart);
                start(List.of(nextToRestart));
            }
        } catch (Damage e) {
            throw new Damage("%s%nType \"join\" again to continue with node %d.", e.getMessage(), nextToRestart);
        }
    }

    private void start(List<Integer> ids) throws IOException, InterruptedException {
        nodes.start(ids);
        ids.forEach(node -> System.out.println("Node " + node + " serves clients at port "
                + nodes.address(node).getPort() + "."));
    }
}
