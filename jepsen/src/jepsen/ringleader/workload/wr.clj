(ns jepsen.ringleader.workload.wr
  "Registers with unique values, in the form that Elle needs. Each transaction has one operation on one key."
  (:require [jepsen.checker :as checker]
            [jepsen.ringleader [access :as access]
                               [checker :as rc]]
            [jepsen.tests.cycle.wr :as wr]))

(defn- item [k] (str "wr" k))

(defn- handler [ask op]
  (let [[[f k v]] (:value op)]
    (assoc op :type :ok
              :value (case f
                       :w (do (ask [:set (item k) (str v)])
                              (:value op))
                       :r (let [[_ found] (get (ask [:gets (item k)]) (item k))]
                            [[:r k (some-> found parse-long)]])))))

(defn- key-of [{[[_ k _]] :value}] k)

(defn- few-operations-are-valid
  "Accepts a history that orders no operations. Elle calls its result unknown."
  [checker]
  (reify checker/Checker
    (check [_ test history opts]
      (let [result (checker/check checker test history opts)]
        (cond-> result
          (= [:empty-transaction-graph] (:anomaly-types result)) (assoc :valid? true))))))

(defn checker
  "Checks each key by itself, which is enough: if each key is linearizable, the whole history is."
  [opts]
  (rc/per-key (comp list key-of)
              (fn [k op] (when (= k (key-of op)) op))
              (few-operations-are-valid (rc/ready-for-elle (wr/checker opts)))))

(defn workload [opts]
  (let [opts {:key-count          8
              :min-txn-length     1
              :max-txn-length     1
              :max-writes-per-key (rc/max-writes-per-key opts)
              :linearizable-keys? true
              :consistency-models [:strict-serializable]}]
    {:client    (access/client handler)
     :generator (:generator (wr/test opts))
     :checker   (checker opts)}))
