(ns jepsen.ringleader.access
  "How clients reach the nodes, and how errors become completions. A client has one of three habits. The first kind
  stays with its node. The second kind uses a random node for each operation. The third kind shares one connection to
  its node with all clients of its kind, so their commands are pipelined. In a test with proxies, a proxy takes the
  place of each node."
  (:require [jepsen [client :as client]]
            [jepsen.ringleader.client :as c]
            [clj-commons.slingshot :refer [throw+ try+]]))

(def habits [:stays :roams :pipelines])

(defn habit
  "The habit of a process. A process that replaces a crashed one has the same habit, if the concurrency is a multiple of
  three."
  [process]
  (nth habits (mod process (count habits))))

(defn proxy-hosts
  "The nodes whose machines also run a proxy."
  [test]
  (take (:proxies test) (:nodes test)))

(defn address
  "The [host port] for the clients of a node. If the test has proxies, the nodes share them in turn."
  [test node]
  (if-let [host (get (zipmap (:nodes test) (cycle (proxy-hosts test))) node)]
    [host c/proxy-port]
    [node c/port]))

(defn- connection!
  "A live connection for the node: one from the map in the atom, or a new one."
  [connections test node]
  (locking connections
    (let [conn (get @connections node)]
      (if (and conn (c/open? conn))
        conn
        (let [conn (apply c/connect! (address test node))]
          (swap! connections assoc node conn)
          conn)))))

(defn- connection-for! [{:keys [node own shared]} test process]
  (case (habit process)
    :stays     (connection! own test node)
    :roams     (connection! own test (rand-nth (:nodes test)))
    :pipelines (connection! shared test node)))

(defn complete
  "Calls (f), which completes the operation. Errors complete it as well: with :fail if the operation certainly had no
  effect, otherwise with :info. A lost read had no effect. Each partition carries out a flush by itself, and an error
  names only one of them."
  [op f]
  (try+
    (f)
    (catch [:type ::c/not-sent] e
      (assoc op :type :fail, :error [:not-sent (:line e)]))
    (catch [:type ::c/refused] e
      (assoc op :type (if (= :flush-all (:verb e)) :info :fail), :error [:refused (:line e)]))
    (catch [:type ::c/unknown] e
      (assoc op :type (if (= :gets (:verb e)) :fail :info), :error [:unknown (:line e)]))
    (catch [:type ::c/strange] e
      (assoc op :type :info, :error [:strange (:line e)]))))

(defn create!
  "Creates an item that readers treat as missing. So a failure of this has no effect."
  [ask k v]
  (try+
    (ask [:add k v])
    (catch [:type ::c/unknown] e
      (throw+ (assoc e :type ::c/refused)))))

(defn insist
  "Calls (attempt) again while the outcome is unknown, at most this many more times. A later failure does not end the doubt,
  because an earlier copy may still take effect."
  [repeats attempt]
  (let [kind #(when (vector? (:error %)) (first (:error %)))]
    (loop [op (attempt), left repeats]
      (if (and (pos? left) (= :info (:type op)) (= :unknown (kind op)))
        (let [again (attempt)]
          (recur (if (or (= :ok (:type again)) (= :strange (kind again))) (assoc again :repeated? true) op)
                 (dec left)))
        op))))

(defrecord Client [handler repeats shared own node]
  client/Client
  (open! [this test node]
    (assoc this :node node, :own (atom {})))

  (setup! [this test])

  (invoke! [this test op]
    (insist repeats
            #(complete op
                       (fn []
                         (let [conn (connection-for! this test (:process op))]
                           (handler (partial c/ask! conn) op))))))

  (teardown! [this test])

  (close! [this test]
    (run! c/close! (vals @own))))

(defn client
  "A client that completes operations by (handler ask op). (ask command) sends a command and returns its answer.
  With repeats, the client repeats an operation whose outcome is unknown. Such an operation must take effect only once."
  ([handler] (client handler 0))
  ([handler repeats]
   (map->Client {:handler handler, :repeats repeats, :shared (atom {})})))
