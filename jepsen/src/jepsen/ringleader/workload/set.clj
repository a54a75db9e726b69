(ns jepsen.ringleader.workload.set
  "Clients append unique elements to values that grow during the whole test. Every read must have all acknowledged
  elements."
  (:require [jepsen [checker :as checker]
                    [generator :as gen]
                    [independent :as independent]]
            [jepsen.ringleader.access :as access]))

(def sets (range 3))

(defn- item [k] (str "set" k))

(defn elements
  "The elements of a value, as numbers."
  [value]
  (mapv parse-long (re-seq #"\d+" (or value ""))))

(defn append!
  "Appends to an item, and creates it if it is missing."
  [ask item element]
  (let [append #(ask [:append item (str element " ")])]
    (when (= :not-stored (append))
      (access/create! ask item "")
      (append))))

(defn- handler [ask {:keys [f value] :as op}]
  (let [[k v] value]
    (case f
      :add  (do (append! ask (item k) v)
                (assoc op :type :ok))
      :read (let [[_ found] (get (ask [:gets (item k)]) (item k))]
              (assoc op :type :ok, :value (independent/tuple k (elements found)))))))

(defn checker
  "Jepsen's checker for one set. A set without elements is undecided, although Jepsen calls it valid."
  []
  (reify checker/Checker
    (check [_ test history opts]
      (let [result (checker/check (checker/set-full {:linearizable? true}) test history opts)]
        (cond-> result
          (and (true? (:valid? result)) (zero? (:attempt-count result))) (assoc :valid? :unknown))))))

(defn workload [opts]
  (let [reads (fn [] (for [k sets] {:f :read, :value (independent/tuple k nil)}))]
    {:client          (access/client handler)
     :checker         (independent/checker (checker))
     :generator       (gen/mix [(map (fn [x] {:f :add, :value (independent/tuple (rand-nth sets) x)}) (range))
                                (gen/cycle (reads))])
     ; all nodes, with all three habits of clients
     :final-generator (gen/each-thread (reads))}))
