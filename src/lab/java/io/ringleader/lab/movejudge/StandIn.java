package io.ringleader.lab.movejudge;

import io.ringleader.lab.project.Group;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Behaves like a Raft group, but has only one log and appoints its leaders, so it gives no solution away. It has replaced
 * leaders that do not know it, lost proposals, no-ops, followers that lag, and snapshots that overtake a replica.
 */
final class StandIn implements Group {
    private static final class Member {
        boolean isUp;
        boolean leads;
        int term;
        int commitIndex;
        int snapshotIndex;
        String snapshot = "";
    }

    private final List<Member> members = IDS.stream().map(_ -> new Member()).toList();
    private final List<String> committed = new ArrayList<>();
    private final List<String> proposed = new ArrayList<>();
    private final SplittableRandom random;
    private Member leader = new Member();
    private int isolated;
    private int term;

    StandIn(SplittableRandom random) {
        this.random = random;
    }

    private Member member(int id) {
        return members.get(id - 1);
    }

    @Override
    public void start(int id) {
        member(id).isUp = true;
        member(id).commitIndex = member(id).snapshotIndex;
    }

    @Override
    public void crash(int id) {
        member(id).isUp = false;
        member(id).leads = false;
    }

    @Override
    public void isolate(int id) {
        isolated = id;
    }

    /** The members send no messages. */
    @Override
    public void setFaults(boolean on) {}

    @Override
    public void passMillisecond() {
        if (random.nextInt(4) != 0) {
            return;
        }
        List<Member> connected = IDS.stream()
                .filter(id -> member(id).isUp && id != isolated)
                .map(this::member)
                .toList();
        if (connected.size() < 2) {
            return;
        }
        Member some = connected.get(random.nextInt(connected.size()));
        if (leader.leads && connected.contains(leader)) {
            update(some);
        } else if (random.nextInt(50) == 0) {
            appoint(some);
        }
    }

    private void update(Member member) {
        committed.addAll(proposed);
        proposed.clear();
        if (member.commitIndex < leader.snapshotIndex) {
            member.snapshotIndex = leader.snapshotIndex;
            member.snapshot = leader.snapshot;
        }
        member.commitIndex = committed.size();
        member.leads = member.equals(leader);
        member.term = term;
    }

    /** The new leader has only some of the old leader's uncommitted entries. */
    private void appoint(Member member) {
        proposed.subList(random.nextInt(proposed.size() + 1), proposed.size()).clear();
        if (random.nextBoolean()) {
            proposed.add("");
        }
        leader = member;
        leader.leads = true;
        leader.term = ++term;
    }

    @Override
    public boolean isLeader(int id) {
        return member(id).leads;
    }

    @Override
    public boolean isBusy(int id) {
        return false;
    }

    @Override
    public int term(int id) {
        return member(id).term;
    }

    @Override
    public void propose(int id, String command) {
        if (member(id).equals(leader)) {
            proposed.add(command);
        }
    }

    @Override
    public int commitIndex(int id) {
        return member(id).commitIndex;
    }

    @Override
    public String command(int id, int index) {
        return committed.get(index - 1);
    }

    @Override
    public int snapshotIndex(int id) {
        return member(id).snapshotIndex;
    }

    @Override
    public String snapshot(int id) {
        return member(id).snapshot;
    }

    @Override
    public void compact(int id, int index, String state) {
        member(id).snapshotIndex = index;
        member(id).snapshot = state;
    }

    @Override
    public boolean draw(String title, Optional<String> mistake, Path file) {
        return false;
    }
}
