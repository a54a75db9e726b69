package io.ringleader.lab.sim;

import java.util.List;
import java.util.stream.Stream;

/** The situations that a suite of runs should reach: first those of Raft, and then those of clients. */
public enum Sight {
    LEADER_CHANGE("another leader"),
    STEP_DOWN_LOST_QUORUM("a leader steps down because it lost its majority"),

    TRANSFER("a leadership handed over"),
    CONFLICT_TRUNCATED("a conflicting end of a log truncated"),
    FIGURE_8("an entry of an old term on a majority, and not committed"),
    SNAPSHOT_TAKEN("a snapshot taken"),
    SNAPSHOT_INSTALLED("a snapshot received and installed"),
    READ_REFUSED("a read refused because its node leads no more, or is behind"),
    READ_BY_LEASE("a read served at once by a lease"),
    READ_AT_FOLLOWER("a read served by a follower"),
    BATCH_REPEATED("a batch committed twice and answered from its session"),
    DAMAGE_SET_ASIDE("a node finds its files damaged and is filled by the others"),
    SOLE_VOTER_REVERTED("a node notices that it was reverted to a time when it was the only voter"),
    LEARNER_VOTES("a learner becomes a voter"),
    UNSYNCED_SURVIVED("a record recovered that was written and not yet known to be durable"),
    UNSYNCED_LOST("a record lost that was written and not yet known to be durable"),

    LOCK_TURN("pipelines: the holder of a lock found what the one before had written"),
    MIXED_PIPELINE("pipelines: reads and writes kept the order of each key"),
    FLUSH_IN_PIPELINE("pipelines: no command passed a flush"),
    ROW_READ("pipelines: a row of changes was read from its end"),
    TRANSACTION_DONE("transactions: one over several keys was done"),
    BESIDE_TRANSACTION("transactions: something on one of their keys was done beside them"),
    TRANSACTION_REFUSED("transactions: one was refused"),
    TRANSACTION_UNKNOWN("transactions: one had an unknown outcome"),
    TRANSACTION_SENT_AGAIN("transactions: one was sent again and found done, or was done then"),
    BANK_TRANSFER("bank: a transfer was done"),
    BANK_COUNTED("bank: a transfer with decr and incr was done"),
    BANK_OVERDRAWN("bank: a decr found too little"),
    BANK_AUDIT("bank: all accounts were seen at one moment"),
    BANK_FULL("bank: there was no room for what went with a transfer"),
    UPDATE_MISTAKEN("transactions: an incr or decr met no number, or would overflow"),
    TOUCH_KEPT_CAS_ID("transactions: a touch kept the cas id"),
    WHOLE_GET("transactions: several keys were read at one moment"),
    WHOLE_QUIET_GETS("transactions: quiet gets were read at one moment"),
    WHOLE_GET_BESIDE_TRANSACTION("transactions: several keys were read at one moment while one changed them"),
    LOCK_AWAITED("waits: a waiter got what another client had given back"),
    CHANGE_AWAITED("waits: a watcher learned of a change"),
    RIVAL_REFUSED("locks: a transaction lost against a rival"),
    NAME_SENT_TWICE("locks: two copies of a named transaction succeeded at the same time"),
    RIVAL_COUNTED("locks: a rival moved an amount with decr and incr"),
    SECOND_KEY_READ("locks: a transaction of one partition was read at a node directly after its answer"),
    RIVALS_RACED("locks: no rival starved in a healthy cluster"),
    BYSTANDERS_BESIDE_HOT_KEYS("locks: bystanders worked beside hot keys"),
    BYSTANDERS_BESIDE_FROZEN_PROXY("locks: bystanders worked beside the locks of a frozen proxy"),
    PIPELINES_BESIDE_FROZEN_PROXY("locks: pipelines kept their order while a frozen proxy held many keys"),
    CRASH_WITH_LOCKS("locks: all nodes crashed while a transaction held locks"),
    ITEM_EXPIRED("times to live: an item ended when it should"),
    STOP_COUNTED("times to live: an item ended while all nodes were stopped"),
    REBOOT_COUNTED("times to live: an item ended while the machine of its only replica rebooted"),
    BACKUP("backup: one was made while the cluster served"),
    BACKUP_OF_DISKS("backup: one was made from the disks"),
    FLUSH_UNDONE("backup: one had the state before the last flush, from the trash"),
    RESTORE("backup: one was restored in a new cluster"),
    KEYS_LISTED("lists of keys: one was complete"),
    OVERWRITTEN("own keys: a client gave up a paused node, and overwrote its keys elsewhere"),
    GAVE_UP("own keys: a client gave up a node that was cut off, and overwrote its key elsewhere"),
    OLD_VALUE_REMOVED("full memory: a set with noreply removed the old value"),
    EVICTED("caches: a page was evicted"),
    PAGE_UPDATED("caches: a transaction touched or extended a page"),
    CACHE_FLUSHED("caches: flush_all removed only the pages"),
    POPULAR_PAGES_STAYED("ordinary day: popular pages stayed in a full cache"),
    MINORITY_MASKED("ordinary day: a fault hit a minority"),
    QUORUM_LOST("ordinary day: a fault hit the quorum of a partition"),
    SLOW_REFILL("ordinary day: a new disk was filled through slow links"),
    OVERLOAD_ENDED("overload: the errors ended with the load"),
    SLOW_CLUSTER_SERVED("slow cluster: it kept its leaders, and served"),
    ANOTHER_RING("another ring in force, and all replicas where it wants them"),
    CLONE_STARTED("mistakes: a copy of a node started with the real addresses"),
    RECOVERY_PRACTISED("mistakes: recover ran on a copy"),
    STALE_FILES("mistakes: nodes restarted with files from before an apply"),
    ROLLOUT_OVERRULED("mistakes: an apply of the settings in force overruled a wrong rollout"),
    PROTECTION_RETURNED("mistakes: restarts brought back a protection that an apply had removed"),
    RECOVERED("disaster: recover has finished"),
    RECOVER_INTERRUPTED("disaster: recover was interrupted"),
    LOST_NODES_RETURN("disaster: absent nodes have returned"),
    REPARTITIONED("repartition: one has finished"),
    REPARTITIONED_AGAIN("repartition: a second one has finished"),
    REPARTITIONED_WITHOUT("repartition: one has finished without a node"),
    REPARTITION_UNNOTICED("repartition: the clients of proxies have only waited"),
    REPARTITIONED_BY_16("repartition: one partition has become 16"),
    PLACEMENT_REPAIRED("repartition: the command has repaired the placement"),
    PLACEMENT_REPAIR_ORDERED("repartition: an operator has ordered a repair of the placement that moves replicas"),
    PAUSED_PROXY_HIT("repartition: a fault was aimed at a proxy during one"),
    REPARTITION_INTERRUPTED("repartition: one was interrupted"),
    DAMAGE_AFTER_THE_CUT("repartition: a node has restarted with damaged files between the cut and the switch"),
    FAULT_WHILE_INHERITING("repartition: a fault was aimed at a child that still takes its items"),
    REVERTED_ACROSS_REPARTITION("repartition: machines were reverted to their old partitions"),
    PARTITION_KEYS_ADDED("repartition: one has switched partition keys on"),
    KILL_MASKED_BY_PROXY("proxies: clients waited at most 500 ms while a node was killed or restarted"),
    KILL_IN_TRANSFER("proxies: clients waited at most 500 ms after a kill during a transfer of leadership"),
    PROXY_WITH_SINGLE_LINK("proxies: a proxy had a single link while clients competed for locks"),
    PROXY_LINKS_DELAYED("proxies: a client gave up a write on a delayed link, and overwrote its key at a node"),
    PROXY_KILLED_IN_FRAME("proxies: a proxy was killed within a long frame"),
    PROXY_UNREADY_IN_TRANSACTION("proxies: a starting proxy refused the begin of a transaction"),
    PROXY_SLEPT_IN_TRANSACTIONS("proxies: a proxy slept while the nodes aborted its transactions"),
    PROXY_LOST_ID("proxies: a proxy has ended because another proxy had its id"),
    PROXY_FENCED("proxies: a proxy has ended because its refused transactions took too much memory"),
    PROXY_LOST_CLUSTER("proxies: a proxy has ended because of a disaster or a repartition"),
    FLIPPED_BIT_REPAIRED("a replica with a flipped bit was replaced");

    private final String text;

    Sight(String text) {
        this.text = text;
    }

    static List<String> all() {
        return Stream.of(values()).map(Sight::toString).toList();
    }

    @Override
    public String toString() {
        return text;
    }
}
