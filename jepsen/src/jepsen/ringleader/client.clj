(ns jepsen.ringleader.client
  "A client of memcached's text protocol over a socket.

  A connection may have any number of commands under way. It sends each command at once. The answers come in the order of the
  commands. If an answer takes too long, the client closes the connection. Then the outcome of all commands under way on it is
  unknown.

  Errors are thrown as a map with a :type:

    ::not-sent    no connection, so the command was not sent
    ::refused     an error for which the documentation promises that the command has no effect
    ::unknown     an error that says that the outcome is unknown, or no answer
    ::strange     an invalid answer"
  (:require [clojure.string :as str]
            [clj-commons.slingshot :refer [throw+ try+]])
  (:import (java.io BufferedInputStream EOFException IOException InputStream OutputStream)
           (java.net InetSocketAddress Socket)
           (java.nio.charset StandardCharsets)
           (java.util.concurrent LinkedBlockingQueue)))

(def port 11211)

(def proxy-port 14211)

(def connect-timeout-ms 1000)

(def answer-timeout-ms
  "Longer than the command timeout of the nodes."
  3500)

;; Commands

(defn- bytes-of ^bytes [^String s]
  (.getBytes s StandardCharsets/ISO_8859_1))

(defn encode
  "The text of a command, such as [:set key value ttl-seconds], [:gets key key] or [:transaction [:cas key value id] [:check key id]]."
  [[verb & args]]
  (let [line  (fn [& words] (str (str/join " " words) "\r\n"))
        store (fn [k v ttl & more]
                (str (apply line (name verb) k 0 (or ttl 0) (count v) more) v "\r\n"))]
    (case verb
      (:set :add :append) (let [[k v ttl] args] (store k v ttl))
      :cas                (let [[k v id] args] (store k v 0 id))
      (:gets :incr :decr :delete :touch :gats :stats :check :once) (apply line (name verb) args)
      :transaction        (let [commands (str/join (map encode args))]
                            (str (line "append" "ringleader:transaction" 0 0 (count commands)) commands "\r\n"))
      :flush-all          (line "flush_all"))))

;; Answers

(defn- read-line!
  "A line without its end."
  [^InputStream in]
  (let [line (StringBuilder.)]
    (loop []
      (let [b (.read in)]
        (case b
          -1 (throw (EOFException. "The connection was closed."))
          13 (recur)
          10 (.toString line)
          (do (.append line (char b))
              (recur)))))))

(defn- read-block!
  "A block of this many bytes, with the line end after it."
  [^InputStream in size]
  (let [block (.readNBytes in (int size))]
    (when (< (alength block) size)
      (throw (EOFException. "The connection was closed within a value.")))
    (read-line! in)
    (String. block StandardCharsets/ISO_8859_1)))

(defn error
  "The exception map of an error line. A proxy begins its errors with the same words as a node. It may have sent a
  write several times, and says \"not applied\" only if no copy can take effect."
  [line]
  {:type (condp #(str/starts-with? %2 %1) line
           "SERVER_ERROR not applied"     ::refused
           "SERVER_ERROR not read"        ::refused
           "SERVER_ERROR outcome unknown" ::unknown
           ::strange)
   :line line})

(def ^:private words
  {"STORED"     :stored
   "NOT_STORED" :not-stored
   "EXISTS"     :exists
   "NOT_FOUND"  :not-found
   "DELETED"    :deleted
   "TOUCHED"    :touched
   "OK"         :ok})

(defn- read-values!
  "Reads items as a map of keys to [cas-id value]. Throws if an error line ends the answer, because the items before it
  are not complete."
  [in]
  (loop [items {}]
    (let [line (read-line! in)
          [word k _ size id] (str/split line #" ")]
      (case word
        "END"   items
        "VALUE" (recur (assoc items k [(parse-long id) (read-block! in (parse-long size))]))
        (throw+ (error line))))))

(defn- read-stats! [in]
  (loop [stats {}]
    (let [line (read-line! in)
          [word k v] (str/split line #" " 3)]
      (case word
        "END"  stats
        "STAT" (recur (assoc stats k v))
        (throw+ (error line))))))

(defn decode!
  "Reads the answer to a command: a keyword, a number, or a map."
  [in [verb]]
  (case verb
    (:gets :gats) (read-values! in)
    :stats        (read-stats! in)
    (let [line (read-line! in)]
      (or (words line)
          (when (re-matches #"\d{1,19}" line) (parse-long line))
          (throw+ (error line))))))

;; Connections

(defrecord Connection [^Socket socket ^OutputStream out ^LinkedBlockingQueue waiting])

(defn close! [conn]
  (.close ^Socket (:socket conn)))

(defn open? [conn]
  (not (.isClosed ^Socket (:socket conn))))

(defn- lost [e]
  {:type ::unknown, :line (str "no answer: " (.getMessage ^Throwable e))})

(defn- read-answers!
  "Gives each answer to the command that waits for it, until the connection ends. Error lines are answers, too."
  [conn ^InputStream in]
  (let [{:keys [^LinkedBlockingQueue waiting]} conn
        deliver-next! (fn [answer] (deliver (:answer (.take waiting)) answer))]
    (try
      (loop []
        ; a command leaves the queue when its answer begins, so the commands that are left at the end have no answer
        (.mark in 1)
        (when (neg? (.read in))
          (throw (EOFException. "The connection was closed.")))
        (.reset in)
        (let [{:keys [command]} (.peek waiting)]
          (deliver-next! (try+ {:ok (decode! in (or command [:none]))}
                               (catch map? e {:error e})
                               ; invalid numbers
                               (catch RuntimeException e {:error {:type ::strange, :line (str e)}}))))
        (recur))
      (catch IOException e
        ; under the lock of the senders, so that no command is added after the socket is closed
        (locking conn
          (close! conn)
          (while (seq waiting)
            (deliver-next! {:error (lost e)})))))))

(defn connect!
  "Opens a connection to a host."
  ([host] (connect! host port))
  ([^String host port]
   (let [socket (Socket.)]
     (try
       (.connect socket (InetSocketAddress. host (int port)) connect-timeout-ms)
       (.setTcpNoDelay socket true)
       (let [conn (Connection. socket (.getOutputStream socket) (LinkedBlockingQueue.))
             in   (BufferedInputStream. (.getInputStream socket))]
         (doto (Thread. ^Runnable #(read-answers! conn in) (str "answers of " host))
           (.setDaemon true)
           (.start))
         conn)
       (catch IOException e
         (.close socket)
         (throw+ {:type ::not-sent, :line (str "not connected: " (.getMessage e))}))))))

(defn send!
  "Sends a command; returns a promise of {:ok answer} or {:error map}."
  [conn command]
  (let [answer (promise)
        {:keys [^OutputStream out ^LinkedBlockingQueue waiting]} conn]
    (locking conn
      (when-not (open? conn)
        (throw+ {:type ::not-sent, :line "the connection was closed"}))
      (.put waiting {:command command, :answer answer})
      (try
        (.write out (bytes-of (encode command)))
        (.flush out)
        (catch IOException _
          ; the reader notifies all waiting commands
          (close! conn))))
    answer))

(defn ask!
  "Sends a command and returns its answer, or throws."
  [conn command]
  (let [{:keys [ok error]} (deref (send! conn command) answer-timeout-ms
                                  {:error {:type ::unknown, :line "no answer in time"}})]
    (when (= "no answer in time" (:line error))
      (close! conn))
    (if error
      (throw+ (assoc error :verb (first command)))
      ok)))

(defn stats-at
  "The answer to stats at this port as a map of strings. Nil after an error, or without an answer."
  [host port & args]
  (try+
    (let [conn (connect! host port)]
      (try
        (:ok (deref (send! conn (into [:stats] args)) answer-timeout-ms nil))
        (finally (close! conn))))
    (catch map? _ nil)))

(defn stats
  "The node's answer to stats as a map of strings, or nil if it does not answer."
  [host & args]
  (apply stats-at host port args))
