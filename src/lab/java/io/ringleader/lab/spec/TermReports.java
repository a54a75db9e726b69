package io.ringleader.lab.spec;

import io.ringleader.raft.TermReport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/** The latest {@link TermReport}s of a group, each with the highest index that any server had committed at its time. */
public final class TermReports {
    private static final int KEPT = 4_096;

    private final Map<TermReport, Long> committed = new LinkedHashMap<>();

    /** Notes a report. The receiver cannot distinguish equal reports, so its reads must be right for the latest of them. */
    public void add(TermReport report, long committedIndex) {
        committed.put(report, committedIndex);
        if (committed.size() > KEPT) {
            committed.remove(committed.keySet().iterator().next());
        }
    }

    /** Returns what a read with this report must see; 0 if the report may be forgotten, and empty if it was never made. */
    public OptionalLong mustSee(TermReport report) {
        Long index = committed.get(report);
        if (index != null) {
            return OptionalLong.of(index);
        }
        return committed.size() == KEPT ? OptionalLong.of(0) : OptionalLong.empty();
    }
}
