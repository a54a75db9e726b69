package io.ringleader.raft;

/**
 * The term of one replica, with which another replica confirms its reads. An owner of many groups can send the reports
 * of all groups in one message. See {@link Raft#read(long, TermReport, long)}.
 *
 * @param readIndex the sender's commit index, if the sender leads and the receiver may read there; otherwise {@link #NONE}
 */
public record TermReport(long from, long to, long term, long readIndex) {
    /** Stands for "no read index". */
    public static final long NONE = -1;
}
