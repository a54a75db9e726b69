(ns jepsen.ringleader.db
  "Installs the packaged jar on a node, and starts, stops, kills and pauses the node and its proxy. Each function checks
  that it took effect, and throws if it did not."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.tools.logging :refer [info]]
            [jepsen [control :as c]
                    [db :as db]
                    [util :as util]]
            [jepsen.control [net :as cn]
                            [util :as cu]]
            [jepsen.os.debian :as debian]
            [jepsen.ringleader [access :as access]
                               [client :as client]]
            [clj-commons.slingshot :refer [throw+]])
  (:import (java.nio ByteBuffer ByteOrder)))

(def dir "/opt/ringleader")
(def bin (str dir "/ringleader"))
(def config (str dir "/cluster.toml"))
(def pidfile (str dir "/ringleader.pid"))
(def clock-library (str dir "/clock.so"))
(def clock-file
  "The difference of the node's clock from the correct time."
  (str dir "/clock"))
(def data "/var/lib/ringleader")
(def logfile "/var/log/ringleader.log")
(def proxy-pidfile (str dir "/proxy.pid"))
(def proxy-logfile "/var/log/ringleader-proxy.log")

(def peer-port 11212)

(def ready-timeout-ms 120000)
(def signal-timeout-ms 20000)

(defn node-id
  "Nodes have the ids 1, 2, ... in the order of the test's list."
  [test node]
  (inc (.indexOf ^java.util.List (:nodes test) node)))

(defn- has-proxy? [test node]
  (some #{node} (access/proxy-hosts test)))

;; The state that nodes report

(defn standings
  "Asks all nodes for their partitions. Returns a map of nodes to maps of partitions to {:role :term :leader}, without
  the nodes that do not answer."
  [test]
  (->> (:nodes test)
       (util/real-pmap (fn [node] [node (client/stats node "raft")]))
       (keep (fn [[node stats]]
               (when stats
                 [node (into {} (for [p (range (:partitions test))
                                      :let [role (get stats (str p ":role"))]
                                      :when role]
                                  [p {:role   role
                                      :term   (parse-long (get stats (str p ":term")))
                                      :leader (parse-long (get stats (str p ":leader")))}]))])))
       (into {})))

(defn leaders
  "From the result of standings, a map of partitions to the node that leads in the highest term."
  [standings]
  (->> (for [[node partitions] standings
             [p {:keys [role term]}] partitions
             :when (= "leader" role)]
         [p term node])
       (group-by first)
       (map (fn [[p claims]] [p (last (apply max-key second claims))]))
       (into {})))

(defn ready?
  "Whether all nodes answer, and know the leaders of all partitions."
  [test]
  (let [standings (standings test)
        leaders   (leaders standings)]
    (and (= (count (:nodes test)) (count standings))
         (= (:partitions test) (count leaders))
         (every? (fn [partitions]
                   (every? (fn [[p {:keys [leader]}]]
                             (= leader (node-id test (leaders p))))
                           partitions))
                 (vals standings)))))

(defn await-ready
  "Waits until the cluster serves clients. Throws after a time limit."
  [test]
  (let [deadline (+ (System/nanoTime) (* ready-timeout-ms 1000000))]
    (loop []
      (cond
        (ready? test) :ready
        (< deadline (System/nanoTime)) (throw+ {:type ::not-ready, :standings (standings test)})
        :else (do (Thread/sleep 500)
                  (recur))))))

;; Installation

(defn first-ring
  "All nodes."
  [test]
  {:version 1, :nodes (:nodes test), :replicas (min (:replicas test) (count (:nodes test)))})

(defn- zone
  "In a test with proxies, each machine is a zone."
  [test node]
  (str "machine" (node-id test node)))

(defn toml
  "The configuration file for the nodes of a ring."
  [test {:keys [version nodes replicas]}]
  (str "[cluster]\n"
       "name = \"jepsen\"\n"
       "peer_secret = \"known to all of these nodes\"\n"
       "partitions = " (:partitions test) "\n"
       "replicas = " replicas "\n"
       "reads = \"" (:reads test) "\"\n"
       (when (pos? (:proxies test)) "allow_proxies = true\n")
       "[ring]\n"
       "version = " version "\n"
       "[timeouts]\n"
       "command_timeout_millis = 2000\n"
       "[limits]\n"
       "memory_bytes = " (bit-shift-left 128 20) "\n"
       ; Half of the tests run with the threads of a large machine, and half with those of a small machine.
       (if (odd? (hash (str (:start-time test))))
         "loop_threads = 3\nsocket_threads = 2\n"
         "loop_threads = 1\nsocket_threads = 1\n")
       (str/join
         (for [node nodes
               :let [ip (cn/ip node)]]
           (str "[[node]]\n"
                "id = " (node-id test node) "\n"
                "client = \"" ip ":" client/port "\"\n"
                "peer = \"" ip ":" peer-port "\"\n"
                (when (pos? (:proxies test)) (str "zone = \"" (zone test node) "\"\n"))
                "data = \"" data "\"\n")))))

(defn install! [test]
  (when (= :debian (:os-name test))
    (debian/install [:openjdk-25-jre-headless :iptables :procps :gcc :libc6-dev]))
  (c/exec :mkdir :-p dir)
  (doseq [[local remote] {(:jar test) (str dir "/ringleader.jar")
                          (:bin test) bin}]
    (when-not (.exists (io/file local))
      (throw+ {:type ::not-built, :file local, :hint "make build"}))
    (c/upload local remote))
  (c/exec :chmod "+x" bin)
  (cu/write-file! (toml test (first-ring test)) config))

;; Processes, which are named by their pid files

(defn pid
  "The id of the process, or nil if the process was killed or stopped."
  [file]
  (when (cu/exists? file)
    (c/exec :cat file)))

(defn state
  "The kernel's letter for the state of a process, or nil if there is no process or only a zombie."
  [pid]
  (let [state (c/exec :bash :-c (str "sed 's/.*) //' /proc/" pid "/stat 2>/dev/null | cut -c1"))]
    (when-not (contains? #{"" "Z" "X"} state)
      state)))

(defn- await-state
  "Waits until the process has one of the expected states."
  [pid what should?]
  (util/await-fn (fn []
                   (when-not (should? (state pid))
                     (throw+ {:type ::no-effect, :pid pid, :expected what, :state (state pid)}))
                   what)
                 {:retry-interval 50, :log-interval 5000, :timeout signal-timeout-ms
                  :log-message    (str "Waiting until " pid " is " (name what))}))

(defn- ended-by-itself?
  "Whether the process ended by itself: it has a pid file, but does not run. Removes the file."
  [file]
  (when-let [pid (pid file)]
    (when-not (state pid)
      (info "The process of" file "has ended by itself")
      (c/exec :rm file)
      true)))

(defn- signal! [pid signal]
  (c/exec :kill (str "-" signal) pid))

(defn end!
  "Sends a signal once, and waits until the process has ended."
  [file signal]
  (if (ended-by-itself? file)
    :ended-by-itself
    (if-let [pid (pid file)]
      (do (signal! pid signal)
          (await-state pid :gone nil?)
          (c/exec :rm file)
          :ended)
      :not-running)))

(defn pause-process! [file]
  (if-let [pid (pid file)]
    (do (signal! pid "STOP")
        (await-state pid :paused #{"T"}))
    :not-running))

(defn resume-process! [file]
  (if-let [pid (pid file)]
    (do (signal! pid "CONT")
        (await-state pid :resumed #(and % (not= "T" %))))
    :not-running))

(defn set-clock!
  "Changes the clock of the current node at once by this many seconds."
  [seconds]
  (let [bytes (-> (ByteBuffer/allocate 8)
                  (.order ByteOrder/LITTLE_ENDIAN)
                  (.putLong (long (* 1e9 seconds)))
                  .array)]
    ; changes the file in place, because the node has mapped it into its memory
    (c/exec :bash :-c (str "printf '" (str/join (map #(format "\\x%02x" %) bytes))
                           "' | dd of=" clock-file " bs=8 conv=notrunc status=none"))))

(defn- install-clock!
  "Compiles resources/clock.c."
  []
  (let [source (str dir "/clock.c")]
    (cu/write-file! (slurp (io/resource "clock.c")) source)
    (c/exec :gcc :-O2 :-shared :-fPIC :-o clock-library source :-ldl)
    (set-clock! 0)))

(defn- launch!
  "Returns :started, :already-running, or :ended-by-itself if the process had ended and had to be started."
  [test file log arguments]
  (let [ended?  (ended-by-itself? file)
        started (cu/start-daemon!
                  {:chdir             dir
                   :logfile           log
                   :pidfile           file
                   :match-executable? false
                   :env               (merge {:RINGLEADER_JAVA_OPTS (:java-opts test)}
                                             (when (:own-clocks? test)
                                               {:LD_PRELOAD clock-library, :JEPSEN_CLOCK clock-file}))}
                  bin arguments)]
    (if ended? :ended-by-itself started)))

(defn- start-process! [test node]
  (launch! test pidfile logfile [:serve :--config config :--node (node-id test node)]))

(defn- await-answer
  "Waits until the node answers clients. Otherwise the nemesis could kill it again while it starts."
  ([node] (await-answer node client/port "raft"))
  ([node port & arguments]
   (util/await-fn #(or (apply client/stats-at node port arguments)
                       (throw+ {:type ::no-answer, :node node, :port port}))
                  {:retry-interval 200, :log-interval 10000, :timeout ready-timeout-ms
                   :log-message    (str "Waiting until " node ":" port " answers")})))

(defn start-again!
  "Starts a node that has ended, and waits until it answers."
  [test node]
  (let [result (c/su (start-process! test node))]
    (await-answer node)
    result))

(defn restart!
  "Restarts the node politely: sends SIGTERM, waits for the end, and starts the node. A paused process would not react
  to the signal."
  [test node]
  (if (= "T" (c/su (state (pid pidfile))))
    :paused
    (let [ended (c/su (end! pidfile "TERM"))]
      (start-again! test node)
      [ended :started])))

(defn start-proxy!
  "Starts the proxy on the machine of a node, and waits until it accepts connections. It may not serve yet, because
  another fault may keep it from the nodes. Every second proxy reads in its own zone."
  [test node]
  (let [servers (str/join "," (map cn/ip (:nodes test)))
        result  (c/su (launch! test proxy-pidfile proxy-logfile
                               (cond-> [:proxy :--cluster "jepsen" :--servers servers
                                        :--listen (str (cn/ip node) ":" client/proxy-port)]
                                 (odd? (node-id test node)) (conj :--zone (zone test node)))))]
    (util/await-fn #(client/close! (client/connect! node client/proxy-port))
                   {:retry-interval 200, :log-interval 10000, :timeout ready-timeout-ms
                    :log-message    (str "Waiting until the proxy on " node " listens")})
    result))

(defn await-proxies
  "Waits until all proxies serve. Before that, a proxy answers stats with an error."
  [test]
  (doseq [node (access/proxy-hosts test)]
    (await-answer node client/proxy-port)))

(defrecord DB []
  db/DB
  (setup! [_ test node]
    (c/su (install! test)
          (when (:own-clocks? test)
            (install-clock!))
          (start-process! test node))
    (when (has-proxy? test node)
      (start-proxy! test node))
    (await-answer node))

  (teardown! [_ test node]
    (c/su (doseq [pid (keep pid [pidfile proxy-pidfile])]
            (c/exec :bash :-c (str "kill -9 " pid " 2>/dev/null || true"))
            (await-state pid :gone nil?))
          (c/exec :rm :-rf dir data logfile proxy-logfile)))

  db/Kill
  (start! [_ test node]
    (let [result (c/su (start-process! test node))]
      (if (= "T" (c/su (state (pid pidfile))))
        :paused
        (do (await-answer node)
            result))))
  (kill! [_ test node]
    (c/su (end! pidfile "KILL")))

  db/Pause
  (pause! [_ test node]
    (c/su (pause-process! pidfile)))
  (resume! [_ test node]
    (c/su (resume-process! pidfile)))

  db/Primary
  (setup-primary! [_ test node]
    ; only one node waits for the whole cluster, because constant questions from all nodes would slow them down
    (await-ready test)
    (await-proxies test))
  (primaries [_ test]
    ; every node leads some partitions, and faults at the busiest leaders have the largest effect
    (let [counts (frequencies (vals (leaders (standings test))))
          most   (reduce max 0 (vals counts))]
      (or (seq (sort (keys (filter #(= most (val %)) counts))))
          (do (info "Nobody leads anything; any node will do")
              [(rand-nth (:nodes test))]))))

  db/LogFiles
  (log-files [_ test node]
    (cond-> {logfile "ringleader.log"
             config  "cluster.toml"}
      (has-proxy? test node) (assoc proxy-logfile "proxy.log"))))

(defn db [] (DB.))
