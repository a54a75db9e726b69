(ns jepsen.ringleader.checker
  "Checkers that Jepsen does not have."
  (:require [dom-top.core :refer [bounded-pmap]]
            [jepsen [checker :as checker]
                    [history :as h]]))

(def worth-judging
  "A function that was called this often must have succeeded at least once."
  20)

(defn stats
  "Like Jepsen's checker, but a function that was rarely called may have no success. Also notes the time limit, for the
  table of runs."
  []
  (reify checker/Checker
    (check [_ test history opts]
      (let [stats (checker/check (checker/stats) test history opts)]
        (assoc stats
               :seconds (:time-limit test)
               :valid?  (and (pos? (:ok-count stats))
                             (every? (fn [{:keys [ok-count count]}]
                                       (or (pos? ok-count) (< count worth-judging)))
                                     (vals (:by-f stats)))))))))

(defn answers
  "Nodes and proxies never give an invalid answer, and clients never throw."
  []
  (reify checker/Checker
    (check [_ test history opts]
      (let [bad (->> (h/client-ops history)
                     (filter (fn [op]
                               (or (:exception op)
                                   (and (vector? (:error op)) (= :strange (first (:error op))))))))]
        {:valid? (empty? bad)
         :count  (count bad)
         :first  (take 10 bad)}))))

(defn- ended-by-itself?
  "Whether the nemesis found a node that had ended although the nemesis had not killed it."
  [op]
  (some #{:ended-by-itself} (tree-seq coll? seq (:value op))))

(defn- took-effect?
  "Whether a completed operation of the nemesis has injected a fault. A repair is no fault. Nor is an operation that
  did nothing, such as a change of the ring that was skipped, or a kill of a node that was not running."
  [{:keys [f value off-by]}]
  (let [says? (fn [word] (some #{word} (tree-seq coll? seq value)))]
    (case f
      (:start-partition :start-loss) true ; they throw if the links are not as expected
      (:kill :kill-proxy :restart)   (says? :ended)
      (:pause :pause-proxy)          (says? :paused)
      :skew-clocks                   (some number? (vals off-by))
      ; :settle-ring throws if an ordered ring never comes into force
      :change-ring                   (or (says? :in-force) (says? :ordered))
      :empty-node                    (says? :emptied)
      false)))

(defn faults
  "Checks that no operation of the nemesis failed, that a fault took effect if the test expects faults, and that no node
  or proxy ended by itself. Counts only the faults that took effect. Faults of proxies alone are not enough, because the
  test is named after a fault of the nodes."
  [expected?]
  (reify checker/Checker
    (check [_ test history opts]
      (let [ops    (->> history
                        (filter #(= :nemesis (:process %)))
                        ; the completions say what the nemesis did, and the invocations only what it was asked to do
                        (partition-all 2)
                        (map last))
            failed (filter #(or (:exception %) (:error %) (ended-by-itself? %)) ops)
            done   (filter took-effect? ops)
            named  (remove (comp #{:kill-proxy :pause-proxy} :f) done)]
        {:valid? (cond (seq failed)                      false
                       (and expected? (empty? named))    :unknown
                       :else                             true)
         :counts (into (sorted-map) (frequencies (map :f done)))
         :failed (take 10 failed)}))))

(defn project
  "The history of one key. (f op) is the part of the operation that concerns the key, or nil. If an invocation concerns
  the key, its completion does, too."
  [f history]
  (->> (h/client-ops history)
       (keep f)
       ; the indices stay the same, so that completions find their invocations
       vec
       h/sparse-history))

(defn per-key
  "Splits the history by (keys-of op) and (project key op), and checks each part. Unlike in jepsen.independent, an
  operation may concern several keys."
  [keys-of projection checker]
  (reify checker/Checker
    (check [_ test history opts]
      (let [ks      (into (sorted-set) (comp (filter h/invoke?) (mapcat keys-of)) (h/client-ops history))
            results (->> ks
                         (bounded-pmap
                           (fn [k]
                             [k (checker/check-safe
                                  checker test (project (partial projection k) history)
                                  (update opts :subdirectory (fnil conj []) (str "key-" k)))]))
                         (into (sorted-map)))]
        {:valid?   (checker/merge-valid (map :valid? (vals results)))
         :count    (count results)
         :failures (into (sorted-map) (remove (comp true? :valid? val)) results)}))))

(defn max-writes-per-key
  "Elle gives most keys few writes. With twice the limit, half of all writes still go to keys with over --ops-per-key writes."
  [opts]
  (* 2 (:ops-per-key opts)))

(defn ready-for-elle
  "Gives Elle a history with dense indices and known completions. Elle has deadlocked while it computed them itself."
  [checker]
  (reify checker/Checker
    (check [_ test history opts]
      (let [ops     (vec (map-indexed (fn [i op] (assoc op :index i)) (h/client-ops history)))
            history (h/ensure-pair-index (h/dense-history ops))]
        (checker/check checker test history opts)))))

(defn bounds
  "Checks that a counter contains all increments that were certainly applied before the read, and none that cannot have
  been applied. Operations are {:f :read, :value [value]} and {:f :add, :value [delta result]}."
  [start]
  (reify checker/Checker
    (check [_ test history opts]
      (let [history (h/client-ops history)
            failed  (into #{} (comp (filter h/fail?) (map #(:index (h/invocation history %)))) history)
            ; the sums of positive and of negative deltas
            add     (fn [sums delta] (update sums (if (neg? delta) :neg :pos) + delta))
            wrong   (loop [ops history, begun {:pos 0, :neg 0}, done {:pos 0, :neg 0}, before {}, wrong []]
                      (if-let [op (first ops)]
                        (let [adds? (= :add (:f op))
                              delta (if adds? (first (:value op)) 0)]
                          (cond
                            (and (h/invoke? op) (failed (:index op)))
                            (recur (next ops) begun done before wrong)

                            (h/invoke? op)
                            (recur (next ops) (add begun delta) done (assoc before (:process op) done) wrong)

                            (h/ok? op)
                            (let [{:keys [pos neg]} (add (before (:process op)) delta)
                                  low  (+ start pos (:neg begun))
                                  high (+ start neg (:pos begun))
                                  seen (if adds? (second (:value op)) (first (:value op)))]
                              (recur (next ops) begun (add done delta) (dissoc before (:process op))
                                     (if (<= low seen high) wrong (conj wrong {:op op, :low low, :high high}))))

                            :else
                            (recur (next ops) begun done before wrong)))
                        wrong))]
        {:valid? (empty? wrong)
         :count  (count wrong)
         :first  (take 10 wrong)}))))

(defn cas-ids
  "Checks that a cas id never belongs to two values of a key. Reads are {:f :read, :value [id value]}."
  []
  (reify checker/Checker
    (check [_ test history opts]
      (let [values (->> (h/client-ops history)
                        (filter #(and (h/ok? %) (= :read (:f %))))
                        (map :value)
                        (remove #(= :absent (second %)))
                        (reduce (fn [m [id v]] (update m id (fnil conj #{}) v)) {}))
            twice  (into {} (filter #(< 1 (count (val %)))) values)]
        {:valid? (empty? twice)
         :twice  twice}))))
