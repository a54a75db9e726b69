(ns jepsen.ringleader.workload.transfers
  "A bank whose clients do not read before they transfer. A transfer is one request with once, decr and incr. Its client
  repeats it while the outcome is unknown."
  (:require [jepsen [checker :as checker]
                    [generator :as gen]
                    [history :as h]]
            [jepsen.ringleader.access :as access]
            [jepsen.ringleader.workload.transactions :as transactions :refer [account]]
            [jepsen.tests.bank :as bank]))

(def name-seconds 3600)

(def repeats 2)

(defn- opened-with [k]
  (transactions/balance {} k))

(defn- transfer!
  "Some transfers are sent again although they are done, so that even a run without faults tests the names."
  [ask {:keys [value id] :as op}]
  (let [{:keys [from to amount]} value
        send! #(ask [:transaction [:once id name-seconds] [:decr (account from) amount] [:incr (account to) amount]])]
    (cond (not= :stored (send!))
          (assoc op :type :fail, :error :too-little)

          (pos? (rand-int 4))
          (assoc op :type :ok)

          :else
          (let [again (access/complete op #(when (not= :stored (send!))
                                             (assoc op :error [:strange "a transfer that is done was refused"])))]
            (merge op (select-keys again [:error]) {:type :ok})))))

(defn handler
  "The atom has the accounts that certainly exist. Readers treat a missing account as just opened."
  [opened ask {:keys [f value] :as op}]
  (if (= :read f)
    (transactions/handle-bank ask op)
    (do (doseq [k (remove @opened [(:from value) (:to value)])]
          (access/create! ask (account k) (str (opened-with k)))
          (swap! opened conj k))
        (transfer! ask op))))

(defn- tally
  "Adds a transfer to the sums that have gone :out of each account and :in to it."
  [sums {:keys [from to amount]} sign]
  (-> sums
      (update-in [:out from] (fnil + 0) (* sign amount))
      (update-in [:in to] (fnil + 0) (* sign amount))))

(defn- wrong?
  "Whether no balances explain this completion. The transfers in done had taken effect before the invocation, and only the
  transfers in possible can have taken effect by now."
  [done possible {:keys [f type value error]}]
  (let [least #(+ (opened-with %) (get-in done [:in %] 0) (- (get-in possible [:out %] 0)))
        most  #(+ (opened-with %) (get-in possible [:in %] 0) (- (get-in done [:out %] 0)))]
    (if (= [:read :ok] [f type])
      (not-every? (fn [[k balance]] (<= (least k) balance (most k))) value)
      ; possible still includes the refused transfer
      (and (= :too-little error) (not (neg? (least (:from value))))))))

(defn balances
  "Each balance agrees with the answers to the transfers, and a transfer is refused only if its account may have had too
  little. The sum alone cannot show a transfer that is lost or doubled."
  []
  (reify checker/Checker
    (check [_ test history opts]
      (let [step  (fn [{:keys [done possible before] :as state} {:keys [process type f value] :as op}]
                    (cond-> state
                      (wrong? (get before process) possible op) (update :wrong conj op)
                      (= :invoke type)                          (assoc-in [:before process] done)
                      (= [:transfer :invoke] [f type])          (update :possible tally value 1)
                      (= [:transfer :fail] [f type])            (update :possible tally value -1)
                      (= [:transfer :ok] [f type])              (update :done tally value 1)))
            wrong (:wrong (reduce step {:wrong []} (h/client-ops history)))]
        {:valid?   (empty? wrong)
         :count    (count wrong)
         :first    (take 10 wrong)
         :repeated (count (filter :repeated? history))}))))

(defn workload [opts]
  (let [base (transactions/bank opts)]
    (assoc base
           :client          (access/client (partial handler (atom #{})) repeats)
           :checker         (checker/compose {:sum (:checker base), :balances (balances)})
           :generator       (gen/map #(cond-> % (= :transfer (:f %)) (assoc :id (str "transfer-" (random-uuid))))
                                     (:generator base))
           :final-generator (gen/each-thread (gen/once bank/read)))))
