(ns jepsen.ringleader.table-test
  (:require [clojure.java.io :as io]
            [clojure.test :refer [deftest is]]
            [jepsen [store :as store]
                    [util :as util]]
            [jepsen.ringleader.table :as table])
  (:import (java.io File)))

(deftest a-run-is-found-where-jepsen-stores-it
  (let [directory (doto (File/createTempFile "store" "") .delete)]
    (try
      (with-redefs [store/base-dir (str directory)]
        (.mkdirs (store/path {:name "ringleader set kill", :start-time (util/local-time)})))
      (is (= ["set"] (map :workload (#'table/runs directory))))
      (finally (run! io/delete-file (reverse (file-seq directory)))))))

(deftest a-row-names-the-checkers-that-failed
  (is (= "| `set` | `kill` | proxies | 1,200 | 7 / 2 / 1 | 3 | **invalid** (workload) |"
         (table/row {:workload "set", :nemesis "kill", :proxies? true
                     :results  {:valid?   false
                                :stats    {:valid? true, :seconds 1200, :ok-count 7, :fail-count 2, :info-count 1}
                                :faults   {:valid? true, :counts {:kill 2, :pause-proxy 1}}
                                :workload {:valid? false}}}))))

(deftest a-run-without-results-has-a-row
  (is (= "| `set` | `kill` | nodes |  |  |  | **not judged** |"
         (table/row {:workload "set", :nemesis "kill"}))))

(deftest the-summary-counts-every-verdict
  (let [run (fn [valid?] {:results {:valid? valid?
                                    :stats  {:count 1000, :ok-count 600}
                                    :faults {:counts {:kill 2, :pause 1}}}})]
    (is (= (str "**Of 5 runs, 2 were valid, 1 invalid, 1 undecided and 1 not judged.**\n"
                "They had 4,000 operations, of which 2,400 succeeded, and 12 faults.")
           (table/summary [(run true) (run true) (run false) (run :unknown) {}])))))
