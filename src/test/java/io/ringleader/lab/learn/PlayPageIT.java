package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.ScriptCommands;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the page of {@code make play} in a browser, plays lessons and levels, and types lines. */
@Tag("long")
class PlayPageIT extends PlayReader {
    private static final String TWO_LEADERS_SOLVED =
            "#level/two-leaders/nodes+3;start+1+2+3;cut+1+3;timeout+1;timeout+3;stabilize";

    @Test
    void theFirstButtonCrashesTheLeader() throws Exception {
        open("");
        assertThat(all("#picture .role")).containsExactly("leader", "follower", "follower");

        click("#guide .large");

        assertThat(all("#picture .role")).startsWith("down");
        assertThat(all("#lines code")).contains("crash 1");
    }

    @Test
    void aLessonGoesToItsEnd() throws Exception {
        open("#lesson/lost-leader/");
        playToTheEnd();

        assertThat(all("#lines code")).isEqualTo(commandsOf("lost-leader"));
        assertThat(all("#picture .role")).containsExactly("follower", "leader", "follower");
        assertThat(all("#properties .holds")).hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    void aReaderLeavesThePathAndComesBack() throws Exception {
        open("#lesson/lost-leader/");
        next();
        type("crash 2");
        assertThat(text("#guide")).contains("You have left the path");

        click("[data-work=back]");

        assertThat(all("#picture .role")).containsExactly("leader", "follower", "follower");
        assertThat(has("[data-work=next]")).isTrue();
    }

    @Test
    void aLevelIsBrokenByItsSolutionOnly() throws Exception {
        open("");
        browser.evaluate("app.open('level', app.levels.all[0].name)");
        for (Object line : (List<?>) browser.evaluate("app.level.steps.flatMap(step => step.commands)")) {
            type((String) line);
        }
        assertThat(text("#guide h2")).isEqualTo("You broke it");
        assertThat(text("#guide .broken")).startsWith((String) browser.evaluate("app.level.property"));
        assertThat(all("#properties .broken b")).contains((String) browser.evaluate("app.level.property"));

        click("[data-work=real]");

        assertThat(text("#guide h2")).isEqualTo("The real Raft holds");
        assertThat(all("#properties .broken")).isEmpty();
    }

    @Test
    void theMissingRuleAppearsOnlyOnRequest() throws Exception {
        open(TWO_LEADERS_SOLVED);
        assertThat(text("#guide")).doesNotContain("at most one candidate", "isVoteFree");

        click("[data-work=reveal]");

        assertThat(text("#guide")).contains("at most one candidate", "isVoteFree");
    }

    @Test
    void aChallengeFromAWebServerOpensTheUnsolvedLevelThere() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            boolean isPage = exchange.getRequestURI().getPath().equals("/course/raft.html");
            exchange.sendResponseHeaders(isPage ? 200 : 204, isPage ? 0 : -1);
            if (isPage) {
                Files.copy(BuiltPage.FILE, exchange.getResponseBody());
            }
            exchange.close();
        });
        server.start();
        try {
            String page = "http://localhost:" + server.getAddress().getPort() + "/course/raft.html";
            browser.open(URI.create(page + TWO_LEADERS_SOLVED));
            assertThat(text("blockquote p")).isEqualTo("I made Raft elect two leaders in 4 steps. Can you?");
            String link = text("blockquote a");
            assertThat(link).isEqualTo(page + "#challenge/two-leaders/4");

            openAnEmptyPage();
            browser.open(URI.create(link));

            assertThat(text("#guide")).contains("Your goal", "needed 4 steps");
            assertThat(all("#lines code")).containsExactly("nodes 3", "start 1 2 3");
            click("#copy-address");
            assertThat(has("#only-here[hidden]"))
                    .as("no warning about the link")
                    .isTrue();
        } finally {
            server.stop(0);
            browser.requests().removeIf(address -> address.endsWith("/favicon.ico"));
        }
    }

    /** After the choice, node 1 is down. So the page must leave out the command for its disk. */
    @Test
    void aReaderSavesAnIncidentAndSeesWhatRingleaderDoes() throws Exception {
        open("#incident/the-disk-that-hangs/");
        choose("choice 0");
        assertThat(text("#guide .broken")).startsWith("The outage goes on");

        choose("again");
        choose("choice 2");
        assertThat(text("#guide")).contains("You saved it", "no promise is broken");

        choose("ringleader");
        assertThat(text("#guide .saved")).startsWith("The real Raft");
    }

    @Test
    void theLectureViewGoesThroughALessonWithoutTheGuide() throws Exception {
        open("?stage#lesson/lost-leader/");

        click("#lead");

        assertThat(text("#news")).contains("Node 1 sends entry 2 to nodes 2 and 3.");
        assertThat(browser.evaluate(
                        "[...document.querySelectorAll('.top, #guide, aside')].some(each => each.checkVisibility())"))
                .isEqualTo(false);
        assertThat(browser.evaluate("document.documentElement.scrollHeight <= innerHeight"))
                .isEqualTo(true);
    }

    @Test
    void theClusterOfTheReaderWaitsWhileALessonIsOpen() throws Exception {
        open("#free//nodes+5;start+1+2+3");
        click("[data-open=lessons]");
        choose("lesson election");

        click("[data-open=free]");

        assertThat(all("#lines code")).containsExactly("nodes 5", "start 1 2 3");
    }

    @Test
    void aPhoneShowsAllOfFigure7() throws Exception {
        browser.size(390, 844, true);
        open("#lesson/figure-7/");
        Object covered = browser.evaluate("""
                [...document.querySelectorAll('.node .role, .node .facts')].filter(label => {
                  const a = label.getBoundingClientRect();
                  return [...document.querySelectorAll('.node .track')].map(node => node.getBoundingClientRect())
                    .some(b => a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top < a.bottom - 2);
                }).map(label => label.textContent)""");
        List<String> indexes = all("#logs .index");

        assertThat(covered).as("labels under nodes").isEqualTo(List.of());
        assertThat(indexes).hasSize(12).startsWith("1");
    }

    @Test
    void onAPhoneTheButtonOfFigure7StaysInItsPlaceBelowTheLogs() throws Exception {
        browser.size(390, 660, true); // the browser takes the rest of the screen
        open("#lesson/figure-7/");
        Object place = browser.evaluate("JSON.stringify(app.guide.large.getBoundingClientRect())");

        while (has("[data-work=next]")) {
            assertThat(browser.evaluate("""
                    [app.guide.large, ...document.querySelectorAll('#logs .entry')].every(each => {
                      const box = each.getBoundingClientRect();
                      return document.elementFromPoint(box.x + box.width / 2, box.bottom - 2)?.closest('.large, #logs');
                    })"""))
                    .as("the button and all entries are visible")
                    .isEqualTo(true);
            choose("next");
            assertThat(browser.evaluate("JSON.stringify(app.guide.large.getBoundingClientRect())"))
                    .isEqualTo(place);
        }
    }

    @Test
    void aWonLevelIsStillWonAfterTheRealRaftATabAndAReload() throws Exception {
        open(TWO_LEADERS_SOLVED);
        List<String> solution = all("#lines code");

        choose("real");
        choose("broken");
        assertThat(all("#lines code")).isEqualTo(solution);
        click("[data-open=lessons]");
        browser.reload();
        click("[data-open=levels]");
        choose("level " + browser.evaluate("app.levels.named('two-leaders').variant"));

        assertThat(text("#guide h2")).isEqualTo("You broke it");
        assertThat(all("#lines code")).isEqualTo(solution);
    }

    @Test
    void aReloadKeepsTheLastLineTheUndoneLinesAndTheHints() throws Exception {
        open("#level/two-leaders/");
        choose("hint");
        browser.evaluate("app.act('crash 1'), app.act('crash 2'), app.undo()");

        browser.reload();

        assertThat(all("#lines code")).endsWith("crash 1", "crash 2");
        assertThat(text("#lines [aria-current] code")).isEqualTo("crash 1");
        assertThat(all("#guide .hint")).hasSize(1);
    }

    @Test
    void backAndForwardVisitEachPlaceWithItsWork() throws Exception {
        open("#lessons//");
        choose("lesson lost-leader");
        next();
        List<String> lines = all("#lines code");
        click("[data-open=levels]");

        travel("history.back()");
        assertThat(all("#lines code")).isEqualTo(lines);
        travel("history.back()");
        assertThat(text("#guide h2")).isEqualTo("Lessons");
        travel("history.go(2)");
        assertThat(text("#guide h2")).isEqualTo("Break it yourself");
    }

    @Test
    void backReturnsToTheWorkThatAPastedLinkHasReplaced() throws Exception {
        open(TWO_LEADERS_SOLVED);
        travel("location.hash = '#challenge/two-leaders/3'");
        assertThat(text("#guide")).contains("needed 3 steps");

        travel("history.back()");

        assertThat(text("#guide h2")).isEqualTo("You broke it");
    }

    @Test
    void backReturnsToASolutionAfterASecondAttempt() throws Exception {
        open(TWO_LEADERS_SOLVED);
        choose("again");
        type("crash 1");

        travel("history.back()");

        assertThat(text("#guide h2")).isEqualTo("You broke it");
    }

    private static void travel(String statement) throws InterruptedException {
        browser.evaluate("new Promise(done => { addEventListener('popstate', () => done()); " + statement + "; })");
    }

    @Test
    void aLinkThatIsCopiedDuringAStepShowsThatStep() throws Exception {
        open("#lesson/lost-leader/");
        String address = (String) browser.evaluate("""
                for (app.next(); app.clock.settling < 0; app.next());
                app.writeAddress()""");
        browser.evaluate("app.clock.finish()");
        String step = text("#guide");

        openAnEmptyPage();
        open(address);

        assertThat(text("#guide")).isEqualTo(step).doesNotContain("left the path");
    }

    @ParameterizedTest
    @CsvSource({
        "'#level/no-such-level/', This link is cut off",
        "'#less', This link is cut off",
        "'#free//nodes+3;sta', before the line “sta”"
    })
    void aBrokenLinkSaysSo(String address, String notice) throws Exception {
        open(address);

        assertThat(browser.evaluate("document.body.innerText")).asString().contains(notice);
    }

    @Test
    void aLaptopShowsAllLogsOfFigure7WithoutScrolling() throws Exception {
        browser.size(1366, 650, false); // the browser and the desktop take the rest of the 768 pixels
        open("#lesson/figure-7/");
        Object visible = browser.evaluate("""
                [...document.querySelectorAll('#logs .of-row')]
                  .filter(row => row.textContent.startsWith('node') && row.getBoundingClientRect().bottom < innerHeight).length""");

        assertThat(visible).isEqualTo(7.0);
    }

    @Test
    void aWrongLineChangesNothing() throws Exception {
        open("#free//nodes+3;start+1+2+3");

        type("crash 7");

        assertThat(text("#error")).contains("7");
        assertThat(all("#lines code")).containsExactly("nodes 3", "start 1 2 3");
    }

    @Test
    void afterUndoTheEngineGoesBackByItself() throws Exception {
        open("#free//nodes+3;start+1+2+3;timeout+1;stabilize");

        click("#undo");

        browser.evaluate("new Promise(done => { const look = () => app.session.done === app.session.at"
                + " ? done() : setTimeout(look, 5); look(); })");
        assertThat(browser.evaluate("JSON.parse(engine.run('status 1')).trace[0]")
                        .toString())
                .startsWith("1 PRE_CANDIDATE");
    }

    /** These two logs can never exist together in Raft, so the checks stop the second node while it starts. */
    @Test
    void aLineThatFailsInTheMiddleChangesNothing() throws Exception {
        open("#free//nodes+2;disk-of+1+term+2+log+1+2;disk-of+2+term+2+log+2+2;start+1");
        Object before = browser.evaluate("JSON.stringify(app.session.state)");

        type("start 2");
        assertThat(text("#error")).contains("Log Matching");
        type("status");

        assertThat(all("#lines code")).endsWith("start 1", "status");
        assertThat(browser.evaluate("JSON.stringify(app.session.state)")).isEqualTo(before);
    }

    @Test
    void aLineFeedInAnAddressIsASpace() throws Exception {
        open("#free//nodes+3;start+1%0A2+3");

        assertThat(all("#lines code")).containsExactly("nodes 3", "start 1 2 3");
    }

    @Test
    void theAddressHoldsTheSession() throws Exception {
        open("#free//nodes+3;start+1+2+3;timeout+2;stabilize;propose+2+50%25%3B");
        browser.evaluate("app.writeAddress()");
        String address = (String) browser.evaluate("location.hash");
        openAnEmptyPage();
        open(address);

        assertThat(all("#lines code")).last().isEqualTo("propose 2 50%;");
        assertThat(all("#picture .role")).containsExactly("follower", "leader", "follower");
    }

    @Test
    void aCopiedSessionPassesAsATest() throws Exception {
        open("#lesson/lost-leader/");
        playToTheEnd();
        String copied = (String) browser.evaluate("app.session.script('A copy.')");

        Script script = Script.parse(copied);
        ScriptCommands commands = new ScriptCommands();
        List<List<String>> traces = new ArrayList<>();
        for (Script.Block block : script.blocks()) {
            traces.add(commands.run(block.commands()));
        }
        assertThat(script.rewritten(traces)).isEqualTo(copied);
    }

    /**
     * In slow motion, the page shows one message after the other. Then it adds a command such as "pass" to the script,
     * which must lead to the same state.
     */
    @Test
    void slowMotionDoesWhatItsLineDoes() throws Exception {
        open("#free//nodes+5;start+1+2+3+4+5");
        browser.evaluate("app.clock.speed = 0; for (let i = 0; i < 300; i++) { app.clock.pass(); }"
                + " while (app.session.state.messages.length > 0) { app.clock.pass(); }");
        assertThat(all("#lines code")).hasSizeLessThan(20).anyMatch(line -> line.startsWith("quiet pass "));

        assertThat(browser.evaluate("(() => { const again = new Session(engine, '');"
                        + " app.session.lines.forEach(line => again.run(line));"
                        + " return JSON.stringify(again.state) === JSON.stringify(app.session.state); })()"))
                .isEqualTo(true);
    }

    /** A single line must not simulate hours: the command "pass" has a limit, and undo runs all earlier lines again. */
    @Test
    void aLineHasAtMostTenSecondsOfSlowMotion() throws Exception {
        open("#free//nodes+3;start+1+2+3;quiet+pass+9950");
        browser.evaluate("for (let i = 0; i < 20; i++) { app.clock.pass(); }"
                + " while (app.session.state.messages.length > 0) { app.clock.pass(); }");

        assertThat((List<?>) browser.evaluate("app.session.lines"))
                .hasSize(4)
                .asString()
                .contains("quiet pass 10000, quiet pass ");
    }

    @Test
    void noTextIsSmallerThanTwelvePixels() throws Exception {
        for (int width : new int[] {1280, 390}) {
            browser.size(width, 844, width == 390);
            open("#lesson/lost-leader/");
            next();
            assertThat(browser.evaluate("[...document.querySelectorAll('body *')].filter(each => each.checkVisibility()"
                            + " && [...each.childNodes].some(child => child.nodeType === 3 && child.data.trim())"
                            + " && parseFloat(getComputedStyle(each).fontSize) < 12).map(each => each.outerHTML)"))
                    .isEqualTo(List.of());
            assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                    .as("nothing is wider than the window")
                    .isEqualTo(true);
            openAnEmptyPage();
        }
    }

    private static List<String> commandsOf(String script) throws Exception {
        return Script.parse(Files.readString(Script.file(script))).blocks().stream()
                .flatMap(block -> block.commands().stream())
                .toList();
    }
}
