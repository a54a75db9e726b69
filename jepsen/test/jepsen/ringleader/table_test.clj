(ns jepsen.ringleader.table-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.ringleader.table :as table]))

(deftest a-row-names-the-checkers-that-failed
  (is (= "| `set` | `kill` | proxies | 7 / 2 / 1 | 3 | **invalid** (workload) |"
         (table/row {:workload "set", :nemesis "kill", :proxies? true
                     :results  {:valid?   false
                                :stats    {:valid? true, :ok-count 7, :fail-count 2, :info-count 1}
                                :faults   {:valid? true, :counts {:kill 2, :pause-proxy 1}}
                                :workload {:valid? false}}}))))

(deftest a-run-without-results-has-a-row
  (is (= "| `set` | `kill` | nodes |  |  | **not judged** |"
         (table/row {:workload "set", :nemesis "kill"}))))
