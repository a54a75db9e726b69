package io.ringleader.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the chart and the controller agree. "make lint" checks that the chart renders every-value.toml. */
class ChartTest {
    @Test
    void nodesAcceptTheRenderedSettings(@TempDir Path directory) throws IOException {
        Path users = Files.writeString(directory.resolve("users"), "ann:apple");
        String settings = Files.readString(Path.of("src/lab/kubernetes/every-value.toml"))
                .replace("/etc/ringleader-users/users", users.toString());
        Wanted wanted = Wanted.check(new Names("cache", "db"), "", 6, settings, false);
        assertThat(wanted.mistakes()).isEmpty();
        assertThat(wanted.config().name()).isEqualTo("cache.db");
        assertThat(wanted.config().get(Schema.CACHE_PREFIXES)).containsExactlyInAnyOrder("pages:", "<a>$(b)\"");
    }

    @Test
    void loginsAreTurnedOnInTwoSteps(@TempDir Path directory) throws IOException {
        Path users = Files.writeString(directory.resolve("users"), "ann:apple");
        String required = World.SETTINGS + "cluster.auth_file = " + ConfigFile.quoted(users.toString());
        World world = new World().install(3);
        world.want(3, required);
        assertThat(world.settle()).asString().contains("in one step");
        for (String settings : List.of(required + "\ncluster.allow_unauthenticated_clients = true", required)) {
            world.want(3, settings);
            assertThat(world.settle()).isInstanceOf(Action.Done.class);
        }
    }

    /** A node's files are private. With OnRootMismatch, the kubelet would not open them to the group for another runAsUser. */
    @Test
    void theKubeletGivesTheFilesToTheGroupAtEachStart() {
        assertThat(Path.of("deploy/helm/values.yaml"))
                .content()
                .contains("fsGroup:")
                .doesNotContain("OnRootMismatch");
    }

    @Test
    void theRoleNamesAllPodsThatTheSchemaAllows() {
        assertThat(Path.of("deploy/helm/templates/rights.yaml")).content().contains("until " + Wanted.NODES_MAX);
        assertThat(Path.of("deploy/helm/values.schema.json")).content().contains("\"maximum\": " + Wanted.NODES_MAX);
    }

    @ParameterizedTest
    @CsvSource({"2Gi, 2147483648", "500M, 500000000", "1e9, 1000000000", "1288490188800m, 1288490188", "3k, 3000"})
    void memoryMayHaveAnyUnitOfKubernetes(String quantity, long bytes) {
        assertThat(new Tree(new JsonPrimitive(quantity)).number()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | state: {waiting: {}}",
                "true  | state: {terminated: {startedAt: '2027-01-01T08:00:00Z'}}",
                "true  | lastState: {terminated: {startedAt: '2027-01-01T12:00:30Z'}}",
                "false | lastState: {terminated: {startedAt: '2027-01-01T12:01:10Z'}}",
                "true  | lastState: {terminated: {startedAt: null}}",
                "false | lastState: {terminated: {startedAt: '1970-01-01T00:00:00Z', finishedAt: '2027-01-01T12:01:10Z'}}",
                "false | lastState: {terminated: {startedAt: '2027-01-01T13:00:00Z', finishedAt: '2027-01-01T13:02:00Z'}}",
                "true  | lastState: {terminated: {startedAt: '2027-01-01T13:00:00Z', finishedAt: '2027-01-01T13:11:00Z'}}",
                "true  | restartCount: 1"
            })
    void aPodRestartsUntilItsStartsHaveFailedForAMinute(boolean isRestarting, String container) {
        assertThat(isRestartingAt("12:02", container)).isEqualTo(isRestarting);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true  | 12:09 | lastState: {terminated: {startedAt: '2027-01-01T08:00:00Z'}}",
                "false | 12:11 | lastState: {terminated: {startedAt: '2027-01-01T08:00:00Z'}}",
                "false | 12:11 | restartCount: 1",
                "true  | 15:00 | state: {running: {}}, restartCount: 1",
                "true  | 13:09 | lastState: {terminated: {startedAt: '2027-01-01T12:00:00Z', finishedAt: '2027-01-01T13:00:00Z'}}",
                "false | 13:11 | lastState: {terminated: {startedAt: '2027-01-01T12:00:00Z', finishedAt: '2027-01-01T13:00:00Z'}}"
            })
    void aPodRestartsUntilItHasHadNoProcessForTenMinutes(boolean isRestarting, String time, String container) {
        assertThat(isRestartingAt(time, container)).isEqualTo(isRestarting);
    }

    private static boolean isRestartingAt(String time, String container) {
        String pod = "{status: {conditions: [{type: Ready, lastTransitionTime: '2027-01-01T12:00:00Z'}],"
                + " containerStatuses: [{name: ringleader, " + container + "}]}}";
        return Release.isRestarting(
                new Tree(JsonParser.parseString(pod)), Instant.parse("2027-01-01T" + time + ":00Z"));
    }
}
