(ns jepsen.ringleader.workload.transactions
  "Transactions over several keys, each in one request. A transaction compares all values that its client has read
  before, so they existed at one moment, and stores new values that follow from them."
  (:require [clojure.string :as str]
            [jepsen.generator :as gen]
            [jepsen.ringleader [access :as access]
                               [checker :as rc]]
            [jepsen.ringleader.workload.set :as set]
            [jepsen.tests [bank :as bank]]
            [jepsen.tests.cycle [append :as append]
                                [wr :as wr]]))

(defn transact!
  "Reads the items, and stores the result of (f values), which gets a map of items to values, with nil for missing
  items. Returns the values that were read and stored, or nil if another client has changed one of them meanwhile."
  [ask items f]
  (let [found  (ask (into [:gets] items))
        before (into {} (for [i items] [i (second (get found i))]))
        after  (f before)
        answer (ask (into [:transaction]
                          (for [i items
                                :let [id    (first (get found i))
                                      value (get after i)]]
                            (cond (= value (before i)) [:check i (or id 0)]
                                  id                   [:cas i value id]
                                  :else                [:add i value]))))]
    (when (= :stored answer)
      [before after])))

(defn- conflict [op]
  (assoc op :type :fail, :error :conflict))

;; Lists, for Elle

(defn- item [k] (str "shared" k))

(defn- run-transaction
  "The operations with the values that they have read, and the values afterwards."
  [values operations]
  (reduce (fn [[values done] [f k v]]
            (case f
              :r      [values (conj done [:r k (not-empty (set/elements (values (item k))))])]
              :append [(update values (item k) str v " ") (conj done [:append k v])]))
          [values []]
          operations))

(defn handle-lists [ask {:keys [value] :as op}]
  (let [items (distinct (map (comp item second) value))]
    (if-let [[before _] (transact! ask items #(first (run-transaction % value)))]
      (assoc op :type :ok, :value (second (run-transaction before value)))
      (conflict op))))

(defn lists [opts]
  (-> (append/test {:key-count          8
                    :min-txn-length     1
                    :max-txn-length     4
                    :max-writes-per-key (rc/max-writes-per-key opts)
                    :consistency-models [:strict-serializable]})
      (update :checker rc/ready-for-elle)
      (assoc :client (access/client handle-lists))))

;; Registers, for Elle

(defn- register [k] (str "rw" k))

(defn- run-registers
  "The operations with the values that they have read, and the values afterwards."
  [values operations]
  (reduce (fn [[values done] [f k v]]
            (case f
              :r [values (conj done [:r k (some-> (values (register k)) parse-long)])]
              :w [(assoc values (register k) (str v)) (conj done [:w k v])]))
          [values []]
          operations))

(defn handle-registers [ask {:keys [value] :as op}]
  (let [items (distinct (map (comp register second) value))]
    (if-let [[before _] (transact! ask items #(first (run-registers % value)))]
      (assoc op :type :ok, :value (second (run-registers before value)))
      (conflict op))))

(defn- read-first
  "Each register is read before it is written, so the history tells the order of its values."
  [op]
  (update op :value
          (fn [operations]
            (into (vec (for [k (distinct (for [[f k] operations :when (= :w f)] k))] [:r k nil]))
                  operations))))

(defn registers [opts]
  (let [opts {:key-count          6
              :min-txn-length     1
              :max-txn-length     4
              :max-writes-per-key (rc/max-writes-per-key opts)
              :wfr-keys?          true
              :consistency-models [:strict-serializable]}]
    {:client    (access/client handle-registers)
     :generator (gen/map read-first (:generator (wr/test opts)))
     :checker   (rc/ready-for-elle (wr/checker opts))}))

;; A bank

(def total 100)

(defn account [k] (str "account" k))

(defn balance
  "A missing account has the value from the start of the test: the first account has all the money."
  [values k]
  (if-let [value (values (account k))]
    (parse-long (str/trim value))
    (if (zero? k) total 0)))

(defn handle-bank [ask {:keys [f value] :as op}]
  (case f
    ; A plain gets. A transaction would drop a torn read as a conflict, so the checker would never see its wrong sum.
    :read     (let [ks     (range 8)
                    values (update-vals (ask (into [:gets] (map account ks))) second)]
                (assoc op :type :ok, :value (into {} (for [k ks] [k (balance values k)]))))
    :transfer (let [{:keys [from to amount]} value
                    move (fn [values]
                           (let [left (- (balance values from) amount)]
                             (if (neg? left)
                               values
                               (assoc values
                                      (account from) (str left)
                                      (account to)   (str (+ (balance values to) amount))))))]
                (if-let [[before after] (transact! ask [(account from) (account to)] move)]
                  (if (= before after)
                    (assoc op :type :fail, :error :too-little)
                    (assoc op :type :ok))
                  (conflict op)))))

(defn bank [_]
  (assoc (bank/test)
         :total-amount total
         :accounts     (vec (range 8))
         :client       (access/client handle-bank)))
