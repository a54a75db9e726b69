(defproject ringleader.jepsen "0.1.0"
  :description "Jepsen tests of Ringleader"
  :license {:name "Apache License, Version 2.0"
            :url "https://www.apache.org/licenses/LICENSE-2.0"}
  :dependencies [[org.clojure/clojure "1.12.8"]
                 [jepsen "0.3.17"]]
  :main jepsen.ringleader
  :jvm-opts ["-Djava.awt.headless=true"
             "-Djava.net.preferIPv4Stack=true"
             "-Xmx10g" ; Elle needs about 7 KB for each transaction of a long run
             "-server"]
  :repl-options {:init-ns jepsen.ringleader})
