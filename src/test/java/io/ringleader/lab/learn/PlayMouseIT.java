package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the menus and buttons of the page as a newcomer does, and checks that the page tells the truth and destroys nothing. */
@Tag("long")
class PlayMouseIT extends PlayReader {
    private static final String ELECTED = "nodes+3;start+1+2+3;timeout+1;stabilize";

    @Test
    void theRealRaftDoesNotFillTheLostEntryOfFigure8() throws Exception {
        open("#level/figure-8/");
        browser.evaluate("app.carryOut(app.level.steps.flatMap(step => step.commands)), app.clock.finish()");

        choose("real");

        assertThat(all("#logs .entry.down")).hasSize(3);
        assertThat(all("#logs .entry.down.committed")).containsExactly("1");
    }

    @Test
    void theDeadLeaderDoesNotFillTheEntryThatOnlyItHas() throws Exception {
        open("#lesson/lost-leader/");
        while (!text("#guide .changes b").startsWith("Step 14 ")) {
            next();
        }

        assertThat(all("#logs .entry.down:not(.committed)")).containsExactly("1 c");
    }

    @Test
    void aWriteCommitsAfterASnapshotThatWasTakenAtOnce() throws Exception {
        open("#free//" + ELECTED + ";crash+1;timeout+2;stabilize");
        click("#write");
        inMenuOf(2, "snapshot 2");

        click("#step");
        click("#step");

        assertThat(text("#error")).isEmpty();
        assertThat(all("#logs .entry.committed")).contains("2 a");
    }

    @Test
    void anIncidentSaysThatDataIsLostIfNoLogHasTheWrite() throws Exception {
        open("#incident/acknowledged-and-forgotten/");
        inMenuOf(1, "isolate 1");

        choose("go-on");

        assertThat(text("#logs")).doesNotContain("paid");
        assertThat(text("#guide .broken")).startsWith("Data is lost").contains("paid");
    }

    @Test
    void leadersOfTwoTermsDoNotWinTheLevelOfTwoHalves() throws Exception {
        open("#level/two-halves/nodes+2;start+1+2;timeout+1;drop;heartbeat+1;deliver+1+2+Heartbeat;drop");

        inMenuOf(2, "timeout 2");

        assertThat(all("#picture .role")).containsExactly("leader", "leader");
        assertThat(text("#guide")).doesNotContain("You broke it").contains("Election Safety, which still holds");
    }

    @Test
    void aTieNamesOnlyTheNodeThatMissesAMessage() throws Exception {
        open("#lesson/split-vote/");

        choose("next");
        choose("next");

        assertThat(text("#guide .changes b")).startsWith("Step 3 ");
        assertThat(all("#guide .changes p"))
                .filteredOn(line -> line.contains("receive"))
                .singleElement()
                .asString()
                .startsWith("Node 4 ");
    }

    @Test
    void theTabPlayKeepsTheClusterThatItShows() throws Exception {
        open("#free//nodes+5;start+1+2+3");

        click("[data-open=free]");

        assertThat(all("#lines code")).containsExactly("nodes 5", "start 1 2 3");
    }

    @Test
    void aLevelBeginsAgainAtItsStartAndItsHintsWork() throws Exception {
        open("#level/the-wrong-leader/");
        inMenuOf(2, "crash 2");
        inMenuOf(3, "crash 3");
        for (int hint = 0; hint < 4; hint++) {
            choose("hint");
        }
        assertThat(text("#guide")).contains("The hints need the start of the level");

        choose("again");

        assertThat(text("#guide")).doesNotContain("The hints need");
        choose("do 0");
        choose("do 1");
        assertThat(text("#guide h2")).isEqualTo("You broke it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#level/the-wrong-leader/", "#incident/one-way-only/"})
    void nothingGoesBackBeforeTheStart(String address) throws Exception {
        open(address);
        String last = text("#lines [aria-current] code");

        browser.press("u");
        click("#lines li");

        assertThat(text("#lines [aria-current] code")).isEqualTo(last);
        assertThat(has("#undo:disabled")).isTrue();
    }

    @Test
    void aDoubleClickRunsAHintOnce() throws Exception {
        open("#level/two-leaders/");
        choose("hint");
        choose("hint");

        browser.doubleClick("[data-work='do 0']");
        browser.evaluate("app.clock.finish()");

        assertThat(all("#lines code"))
                .isEqualTo(browser.evaluate("[...app.level.begin, ...app.level.steps[0].commands]"));
    }

    /** The first press comes while the incident takes its course. */
    @ParameterizedTest
    @ValueSource(strings = {"s", " ", "w"})
    void theVerdictOfAnIncidentAppearsAndStaysWhileTheReaderGoesOn(String key) throws Exception {
        open("#incident/one-way-only/");
        browser.evaluate("app.clock.speed = 60000");
        click("[data-work='choice 2']");
        assertThat(text("#guide")).contains("takes its course");

        browser.press(key);
        assertThat(text("#guide")).contains("You saved it");
        click("#step");

        assertThat(all("#lines code").getLast()).doesNotStartWith("client");
        assertThat(text("#guide")).contains("You saved it");
    }

    @Test
    void aHandoverSavesOneWayOnlyAsItsTextSays() throws Exception {
        open("#incident/one-way-only/");
        assertThat(text("#guide")).contains("only at its console");

        inMenuOf(1, "transfer 1 2");
        choose("go-on");

        assertThat(text("#guide")).contains("You saved it", "Node 1 can still send");
    }

    @Test
    void theFocusReturnsToTheLargeButtonAfterACrash() throws Exception {
        open("");

        enter("[data-work=crash]");
        assertThat(focused()).isEqualTo("guide");
        browser.evaluate("app.act('timeout 2'), app.act('stabilize'), app.clock.finish()");

        assertThat(focused()).isEqualTo("write");
    }

    @Test
    void theFocusGoesToTheCommandsOfTheLastHint() throws Exception {
        open("#level/the-wrong-leader/");

        enter("[data-work=hint]");
        while (focused().equals("hint")) {
            browser.press("Enter");
        }

        assertThat(focused()).isEqualTo("do 1");
    }

    @ParameterizedTest
    @CsvSource({"'', data-work, again", "?stage, data-option, play"})
    void theFocusStaysOnAButtonAfterAChoice(String view, String attribute, String button) throws Exception {
        open(view + "#incident/one-way-only/");

        enter("[" + attribute + "='choice 0']");
        browser.evaluate("app.clock.finish()");

        assertThat(focused()).isEqualTo(button);
    }

    @Test
    void theFocusStaysInThePictureAfterItsMessageIsLost() throws Exception {
        open("#free//nodes+3;start+1+2+3;timeout+1");

        enter("[data-message]");
        enter("[data-line^=drop]");

        assertThat(browser.evaluate("document.activeElement.dataset.node")).isEqualTo("1");
    }

    private static void enter(String selector) throws InterruptedException {
        browser.evaluate("document.querySelector(" + quoted(selector) + ").focus()");
        browser.press("Enter");
    }

    private static String focused() throws InterruptedException {
        return (String) browser.evaluate("document.activeElement.dataset.work ?? document.activeElement.id");
    }

    @Test
    void theLectureViewSaysWhichRaftRunsInALevelAndWhatHappened() throws Exception {
        open("?stage#level/two-leaders/");
        String title = (String) browser.evaluate("app.level.title");
        assertThat(shownText())
                .contains(title + " · Raft without one of its rules", "Your goal")
                .contains((String) browser.evaluate("app.level.situation"));

        browser.evaluate("app.carryOut(app.level.steps.flatMap(step => step.commands)), app.clock.finish()");
        assertThat(shownText()).contains("You broke it", "Election Safety");

        browser.evaluate("app.guide.works.get('real')()");
        assertThat(shownText()).contains(title + " · The real Raft", "The real Raft holds", "first differ at");
    }

    private static String shownText() throws InterruptedException {
        return (String) browser.evaluate("document.body.innerText");
    }

    @Test
    void undoGoesBackOneStepOfALesson() throws Exception {
        open("#lesson/split-vote/");
        choose("next");
        String second = text("#guide");
        choose("next");

        click("#undo");

        assertThat(text("#guide")).isEqualTo(second);
    }

    @Test
    void aButtonOfTheGuideKeepsItsClickWhileTheClusterChanges() throws Exception {
        open("#lesson/split-vote/");
        List<?> corner = (List<?>) browser.evaluate(
                "(({ x, y }) => [x + 8, y + 8])(element('guide').querySelector('.quiet').getBoundingClientRect())");

        browser.mouseDown((Double) corner.get(0), (Double) corner.get(1));
        browser.evaluate("app.next(), app.clock.finish()");
        browser.mouseUp((Double) corner.get(0), (Double) corner.get(1));

        assertThat(text("#guide h2")).isEqualTo("Lessons");
    }

    @Test
    void escapeLeavesTheLectureView() throws Exception {
        open("#lesson/election/");
        click("#enlarge");
        assertThat(isShown("#guide")).isFalse();

        browser.press("Escape");

        assertThat(isShown("#guide")).isTrue();
    }

    @Test
    void theLectureViewShowsAnErrorEvenWhileTimePasses() throws Exception {
        open("?stage#free//" + ELECTED + ";crash+7");

        browser.evaluate("app.clock.pass()");

        assertThat(shownText()).contains("There is no node 7");
    }

    @Test
    void theLectureViewTellsAnIncidentAndOffersItsChoices() throws Exception {
        open("?stage#incident/the-disk-that-hangs/");
        assertThat(text("#news")).contains("RobustIRC", "All writes timed out", "In this model");

        click("[data-option='choice 2']");
        browser.evaluate("app.clock.finish()");

        assertThat(text("#news")).contains("You saved it", "no promise is broken");
    }

    /** The page lays itself out in a frame as in a window of the same size. The code for an embed has a height of 640. */
    @ParameterizedTest
    @CsvSource({
        "720, lesson/figure-7",
        "720, lesson/split-vote",
        "720, incident/acknowledged-and-forgotten",
        "360, level/figure-8"
    })
    void anEmbedShowsAllButtonsWithoutScrolling(int width, String opened) throws Exception {
        browser.size(width, 640, false);
        open("?stage#" + opened + "/");

        assertThat(browser.evaluate("""
                [...document.querySelectorAll('.transport button')].filter(button => button.checkVisibility())
                  .filter(button => button.getBoundingClientRect().bottom > innerHeight).map(button => button.textContent)""")).isEqualTo(List.of());
    }

    @ParameterizedTest
    @CsvSource({"390, true", "720, false"})
    void aNarrowWindowShowsTheChoicesOfAnIncidentWithoutScrollingInsideABox(int width, boolean isPhone)
            throws Exception {
        browser.size(width, 720, isPhone);
        open("#incident/acknowledged-and-forgotten/");

        assertThat(browser.evaluate("element('guide').scrollHeight - element('guide').clientHeight"))
                .isEqualTo(0.0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"#copy-address", "#copy-embed"})
    void aLinkFromAFileComesWithAWarning(String button) throws Exception {
        browser.size(1440, 600, false);
        open("#free//" + ELECTED);
        assertThat(isShown("#only-here")).isFalse();

        click(button);

        assertThat(shownText()).contains("Others cannot open this link");
        assertThat((Double) browser.evaluate("element('only-here').getBoundingClientRect().bottom - innerHeight"))
                .as("pixels of the warning below the window")
                .isLessThan(1);
    }

    private static boolean isShown(String selector) throws InterruptedException {
        return (Boolean) browser.evaluate("document.querySelector(" + quoted(selector) + ").checkVisibility()");
    }
}
