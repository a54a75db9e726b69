package io.ringleader.cli.kubernetes;

import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord.Member;
import java.util.Optional;

/** The names and addresses that the chart gives to the pods of a release. */
record Names(String release, String namespace) {
    static final int CLIENT_PORT = 11211;
    static final int PEER_PORT = 12211;
    static final int HTTP_PORT = 13211;

    /** Pods count from 0, and nodes from 1. */
    String pod(int node) {
        return release + "-" + (node - 1);
    }

    Member member(int node, Optional<String> zone) {
        String host = pod(node) + "." + release + "." + namespace + ".svc";
        return new Member(node, new HostPort(host, CLIENT_PORT), new HostPort(host, PEER_PORT), zone);
    }
}
