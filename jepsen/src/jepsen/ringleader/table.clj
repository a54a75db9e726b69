(ns jepsen.ringleader.table
  "The runs in a store directory as a table for documentation, with a row for each run."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.cli :as cli])
  (:import (java.io File)
           (java.util Locale)))

(defn- runs
  "The runs of this suite, the oldest first. A run that ended before it was judged has no :results."
  [store]
  (sort-by :time
           (for [^File test (.listFiles (io/file store))
                 :let  [[_ workload nemesis proxies] (re-matches #"ringleader (\S+) (\S+)( proxies)?" (.getName test))]
                 :when workload
                 ^File run (.listFiles test)
                 ; links to the latest run have other names
                 :when (re-find #"^\d{4}-\d\d-\d\dT" (.getName run))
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

(defn- number [n]
  (String/format Locale/ROOT "%,d" (object-array [n])))

(defn- fault-count [results]
  (some->> results :faults :counts vals (reduce +)))

(defn summary
  "Counts the verdicts, operations and faults of the runs."
  [runs]
  (let [results  (map :results runs)
        verdicts (frequencies (map :valid? results))
        sum      #(number (reduce + (keep % results)))]
    (str (apply format "**Of %d runs, %d were valid, %d invalid, %d undecided and %d not judged.**\n"
                (count runs) (map #(get verdicts % 0) [true false :unknown nil]))
         (format "They had %s operations, of which %s succeeded, and %s faults."
                 (sum (comp :count :stats)) (sum (comp :ok-count :stats)) (sum fault-count)))))

(defn row [{:keys [workload nemesis proxies? results]}]
  (line [(str "`" workload "`")
         (str "`" nemesis "`")
         (if proxies? "proxies" "nodes")
         (some-> results :stats :seconds number)
         (str/join " / " (keep #(some-> results :stats % number) [:ok-count :fail-count :info-count]))
         (fault-count results)
         (verdict results)]))

(defn table [runs]
  (let [head ["workload" "nemesis" "clients use" "seconds" "ok / fail / info" "faults" "verdict"]]
    (str/join "\n" (list* (line head) (line (map (constantly "---") head)) (map row runs)))))

(def command
  "A command that prints the table."
  {"table" {:opt-spec [cli/help-opt
                       [nil "--store DIRECTORY" "Where the runs are" :default "store"]]
            :usage    "Prints a table of all runs."
            :run      (fn [{:keys [options]}]
                        (let [all (runs (:store options))]
                          (println (str (summary all) "\n\n" (table all)))))}})
