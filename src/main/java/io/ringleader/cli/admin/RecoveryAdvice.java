package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.RingConfig;
import java.util.List;
import java.util.Optional;

/** What {@code ringleader status} says before and after a recovery, from the replies to {@code stats recovery}. */
record RecoveryAdvice(List<NodeReport> nodes) {
    private static final String FORMER_MEMBER = "former_member_";

    boolean wasRecovered() {
        return nodes.stream()
                .anyMatch(node -> !node.recovery().getOrDefault("in_force", "0").equals("0"));
    }

    /** Returns texts such as "node 2 at 10.0.0.2:12211". */
    List<String> formerMembers() {
        return nodes.stream()
                .flatMap(node -> node.recovery().entrySet().stream())
                .filter(stat -> stat.getKey().startsWith(FORMER_MEMBER))
                .map(stat -> "node " + stat.getKey().substring(FORMER_MEMBER.length()) + " at " + stat.getValue())
                .distinct()
                .sorted()
                .toList();
    }

    Optional<String> onFormerMembers() {
        return Optional.of(formerMembers())
                .filter(members -> !members.isEmpty())
                .map(members -> "FORMER MEMBERS have missed the recovery, and may serve clients as a second cluster: "
                        + String.join(", ", members) + ". Stop them, and keep their directories. To save their writes,"
                        + " see \"Backups of directories\" in docs/disasters.md");
    }

    String onLostMajority(long ringVersion, String fileName) {
        if (nodes.stream().anyMatch(NodeReport::areFilesGone)) {
            return "Files are gone, so stop no node before you have run: ringleader backup --config " + fileName
                    + " --out rescue.backup";
        }
        String command = "If no majority can return with its data, run: ringleader recover --config " + fileName;
        List<Integer> copies = nodes.stream()
                .filter(node -> "1".equals(node.recovery().get("acts_as_copy")))
                .map(NodeReport::id)
                .toList();
        return copies.isEmpty()
                ? command
                : command + "\nNodes " + copies + " act as copies. If they are real survivors, first "
                        + RingConfig.howToMove(ringVersion) + ", and restart them."
                        + " Otherwise old machines that return may serve as a second cluster";
    }
}
