(ns jepsen.ringleader.membership
  "Changes of the ring, as an operator makes them: other nodes, another number of replicas, and nodes with empty disks.
  Each change waits until all replicas of the previous ring are in place. So only one disk at a time is lost, and no
  data."
  (:require [jepsen [control :as c]
                    [nemesis :as n]]
            [jepsen.control.util :as cu]
            [jepsen.ringleader [client :as client]
                               [db :as db]]
            [clj-commons.slingshot :refer [throw+]]))

(def replicas
  "Fewer replicas than nodes, so nodes have to forward requests."
  3)

(def nodes-min 4)

(def next-file (str db/dir "/next.toml"))

(defn- ringleader
  "Runs the program on the current node, with a time limit in seconds. Returns its exit code."
  [seconds & arguments]
  (parse-long (c/exec :bash :-c (str "RINGLEADER_JAVA_OPTS=-Xmx64m timeout " seconds " " db/bin " "
                                     (apply str (interpose " " arguments))
                                     " >" db/dir "/apply.log 2>&1; echo $?"))))

(defn- on
  "Returns the result of (f) on one node."
  [test node f]
  (get (c/on-nodes test [node] (fn [_ _] (c/su (f)))) node))

(defn- apply!
  "Puts the ring into force through any node that can do it. Returns whether this succeeded. If the caller asks to wait,
  it succeeds when all replicas are in place."
  [test ring seconds wait?]
  (let [node (rand-nth (:nodes ring))]
    (on test node
        (fn []
          (cu/write-file! (db/toml test ring) next-file)
          (zero? (apply ringleader seconds (concat ["apply"] (when wait? ["--wait"]) [next-file])))))))

(defn- random-ring
  "Some nodes from the list, and sometimes another number of replicas."
  [nodes ring]
  (let [replicas (if (zero? (rand-int 4))
                   (if (= replicas (:replicas ring)) 5 replicas)
                   (:replicas ring))
        replicas (if (< (count nodes) replicas) 3 replicas)
        low      (min (count nodes) (max nodes-min replicas))
        size     (+ low (rand-int (inc (- (count nodes) low))))]
    {:version  (inc (:version ring))
     :replicas replicas
     :nodes    (vec (sort-by #(.indexOf ^java.util.List nodes %) (take size (shuffle nodes))))}))

(defn next-ring
  "A ring with other nodes or another number of replicas. Nil if the list has too few nodes for another ring."
  [nodes ring]
  (let [placement (juxt :replicas (comp set :nodes))]
    (->> (repeatedly 100 #(random-ring nodes ring))
         (remove #(= (placement ring) (placement %)))
         first)))

(defn- change!
  "Gives the nodes the file of another ring, and puts this ring into force."
  [test rings]
  (if-let [ring (next-ring (:nodes test) (:wanted @rings))]
    (do (c/on-nodes test (:nodes ring) (fn [test _] (c/su (cu/write-file! (db/toml test ring) db/config))))
        (swap! rings assoc :wanted ring)
        [(if (apply! test ring 15 false) :in-force :ordered) ring])
    [:no-other-ring]))

(defn- empty!
  "Kills a node, deletes all its data, and starts it again."
  [test node]
  (on test node (fn []
                  (db/end! db/pidfile "KILL")
                  (c/exec :rm :-rf db/data)))
  [:emptied node (get (c/on-nodes test [node] db/start-again!) node)])

(defn- versions
  "The ring that each node uses."
  [test]
  (into {} (for [node (:nodes test)]
             [node (some-> (client/stats node) (get "ring_version") parse-long)])))

(defrecord Membership [rings]
  n/Reflection
  (fs [_] #{:change-ring :empty-node :settle-ring})

  n/Nemesis
  (setup! [_ test]
    (reset! rings {:wanted (db/first-ring test)})
    (Membership. rings))
  (invoke! [_ test {:keys [f] :as op}]
    (let [ring (:wanted @rings)]
      (assoc op :value
                (cond
                  (= :settle-ring f)
                  (do (when-not (apply! test ring 180 true)
                        (throw+ {:type ::not-in-place, :ring ring}))
                      (let [versions (versions test)]
                        (when-not (= #{(:version ring)} (set (vals versions)))
                          (throw+ {:type ::another-ring, :ring ring, :versions versions}))
                        (when (and (= 1 (:version ring)) (next-ring (:nodes test) ring))
                          (throw+ {:type ::no-effect, :versions versions}))
                        [:in-place ring]))

                  ; With other faults, the wait is short, because the nemesis cannot repair them meanwhile.
                  (not (apply! test ring (if (= [:membership] (:faults test)) 60 10) true))
                  [:still-moving ring]

                  (= :empty-node f)
                  (empty! test (rand-nth (:nodes ring)))

                  :else
                  (change! test rings)))))
  (teardown! [_ _]))
