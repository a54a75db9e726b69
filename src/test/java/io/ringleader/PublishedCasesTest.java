package io.ringleader;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pins the cases over which a user's program can write a {@code switch} without a {@code default}. */
@Tag("long")
@Tag("check")
class PublishedCasesTest {
    private static final String ROOT = "io.ringleader.";

    /** The permitted types of each sealed type in alphabetical order, and the constants of each enum in their own order. */
    private static final String RELEASED = """
            driver.RequestException.Reason: NOT_LEADER TRY_AGAIN UNKNOWN
            raft.Durable: Created Deleted Entry HardState SnapshotPoint
            raft.EntryType: NOOP COMMANDS CONFIGURATION
            raft.Message: AppendEntries AppendReply Heartbeat HeartbeatReply InstallSnapshot PreVote PreVoteReply
                ReadIndex ReadIndexReply Removed RequestVote SnapshotReply TimeoutNow VoteReply
            raft.Progress.State: PROBE REPLICATE SNAPSHOT
            raft.Raft.Proposed: ACCEPTED NOT_LEADER TOO_MUCH_UNCOMMITTED
            raft.Role: FOLLOWER PRE_CANDIDATE CANDIDATE LEADER
            raft.Step: ChangeAsked ChunkStored ContinuedAlone Flushed LeaderEnded LogDiscarded Proposed ReadAsked
                ReadConfirmed Received Reconnected ReplicaReported Resigned SnapshotLoaded SnapshotTaken TermReported
                Ticked TransferBegun
            """;

    @Test
    void eachPublicSealedTypeAndEnumKeepsItsCases() {
        assertThat(publishedCases())
                .as("""
                        Users write a switch with all cases of a public sealed type or enum, and without a default. If a release \
                        adds, removes or renames a case, their programs no longer compile, or fail when they run. So leave the \
                        cases of a released type as they are, and use a new method or a new type instead. Add a new type to \
                        RELEASED only if its cases can stay for good""")
                .containsExactlyElementsOf(List.of(RELEASED.strip().split("\\s+")));
    }

    /** Returns the name of each type with a colon, followed by the names of its cases. */
    private static List<String> publishedCases() {
        return new ClassFileImporter()
                        .withImportOption(location -> !location.contains("/test-classes/"))
                        .importPackages(ROOT + "raft", ROOT + "driver", ROOT + "embedded")
                        .stream()
                        .<Class<?>>map(JavaClass::reflect)
                        .filter(type -> Modifier.isPublic(type.getModifiers()) && (type.isEnum() || type.isSealed()))
                        .sorted(Comparator.comparing(Class::getName))
                        .flatMap(type -> Stream.concat(
                                Stream.of(type.getCanonicalName().substring(ROOT.length()) + ":"), casesOf(type)))
                        .toList();
    }

    private static Stream<String> casesOf(Class<?> type) {
        return type.isEnum()
                ? Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name())
                : Stream.of(type.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .sorted();
    }
}
