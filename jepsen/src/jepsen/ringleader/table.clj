(ns jepsen.ringleader.table
  "The runs in a store directory as a table for documentation, with a row for each run."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.cli :as cli])
  (:import (java.io File)))

(defn- runs
  "The runs of this suite, the oldest first. A run that ended before it was judged has no :results."
  [store]
  (sort-by :time
           (for [^File test (.listFiles (io/file store))
                 :let  [[_ workload nemesis proxies] (re-matches #"ringleader (\S+) (\S+)( proxies)?" (.getName test))]
                 :when workload
                 ^File run (.listFiles test)
                 ; links to the latest run have other names
                 :when (re-find #"^\d{8}T" (.getName run))
                 :let  [file (io/file run "results.edn")]]
             {:time     (.getName run)
              :workload workload
              :nemesis  nemesis
              :proxies? (some? proxies)
              :results  (when (.exists file)
                          (edn/read-string {:default (fn [_ v] v)} (slurp file)))})))

(defn- verdict [{:keys [valid?] :as results}]
  (let [checkers (str/join ", " (sort (for [[k v] results :when (= valid? (:valid? v))] (name k))))]
    (case valid?
      true     "valid"
      false    (str "**invalid** (" checkers ")")
      :unknown (str "**undecided** (" checkers ")")
      nil      "**not judged**")))

(defn- line [cells]
  (str "| " (str/join " | " cells) " |"))

(defn row [{:keys [workload nemesis proxies? results]}]
  (line [(str "`" workload "`")
         (str "`" nemesis "`")
         (if proxies? "proxies" "nodes")
         (str/join " / " (keep #(get-in results [:stats %]) [:ok-count :fail-count :info-count]))
         (some->> results :faults :counts vals (reduce +))
         (verdict results)]))

(defn table [store]
  (let [head ["workload" "nemesis" "clients use" "ok / fail / info" "faults" "verdict"]]
    (str/join "\n" (list* (line head) (line (map (constantly "---") head)) (map row (runs store))))))

(def command
  "A command that prints the table."
  {"table" {:opt-spec [cli/help-opt
                       [nil "--store DIRECTORY" "Where the runs are" :default "store"]]
            :usage    "Prints a table of all runs."
            :run      (fn [{:keys [options]}]
                        (println (table (:store options))))}})
