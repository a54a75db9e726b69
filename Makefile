# The jar is made by Maven; these are shortcuts.
#   make run ARGS="--nodes 5 --restart"

MVN ?= src/lab/bin/mvn.sh -q -B
ARGS ?=
JAR := target/ringleader.jar
# A program of src/lab follows after a dot. The jar supplies the libraries. Logback would warn that it finds its file twice.
LAB := java -Dlogback.configurationFile=target/classes/logback.xml -cp target/classes:$(JAR) io.ringleader.lab
# the same, for programs that run tests
LAB_WITH_TESTS = java -cp target/test-classes:target/classes:$$(cat target/test.classpath) io.ringleader.lab
# the value of a variable as it was typed, as one word for the shell. Otherwise, make would replace the "$|" in ROWS="p50$|p99$"
typed = '$(subst ','\'',$(value $1))'

.DEFAULT_GOAL := help
.PHONY: help help-all always test-classes $(shell sed -n 's/^\([a-z-]*\):.*\#\# .*/\1/p' Makefile)

# Prints the targets whose names match a regular expression, under their headings. Long lines are wrapped at 100 columns.
list = awk -F ':.*\#\# ' '/^\#\#@ / { heading = gap substr($$0, 5) "\n"; gap = "\n" } \
	NF > 1 && $$1 ~ /^($1)$$/ { \
		printf "%s  make %-18s", heading, $$1; heading = ""; \
		for (text = $$2; length(text) > 75; text = substr(text, RLENGTH + 1)) { \
			match(substr(text, 1, 76), /.* /); printf "%s\n%25s", substr(text, 1, RLENGTH - 1), "" } \
		print text }' $(MAKEFILE_LIST)

help:
	@$(call list,run|build|clean|show|sim|ringlet|exercise|project|check|test|one|test-long|lint|format|package)
	@printf '\n"make help-all" also lists the benchmarks, the larger tests and all other targets.\n'

help-all:
	@$(call list,[a-z-]+)

test-classes:
	$(MVN) test-compile org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -DexcludeGroupIds=org.teavm -Dmdep.outputFile=target/test.classpath

##@ Run

# exec: Ctrl-C goes to the program itself, which stops its nodes and ends without an error. One start saves less time
# with the ahead-of-time cache than it takes to make the cache, so this target needs only the jar.
run: $(JAR) ## Run a cluster and a proxy on this machine until Ctrl-C (ARGS="--nodes 5"; ARGS=--quiet=false shows the logs)
	@exec bin/ringleader local $(if $(findstring --proxy,$(ARGS)),,--proxy) $(if $(findstring --quiet,$(ARGS)),,--quiet) $(ARGS)

build: $(JAR) target/prepared ## Make target/ringleader.jar, without tests

# Without the ahead-of-time cache, a node only starts more slowly. The name of the cache depends on the jar, so this file stands for it.
target/prepared: $(JAR)
	@bin/ringleader prepare && touch $@ || true

$(JAR): pom.xml $(shell find src/main src/lab/java src/lab/resources -type f)
	@echo "Building $(JAR). The first build also downloads the libraries." >&2
	@$(MVN) -Dmaven.test.skip=true package

FILE ?= data/cluster.toml
check-config: build ## Check a configuration file (FILE=data/cluster.toml)
	@bin/ringleader check "$(FILE)"

clean: ## Remove what was built; data stays
	$(MVN) clean

##@ Learn

PLAY := target/play/index.html
# where the files of this project are on the web, such as https://example.org/ringleader/blob/main/. The page then links to the code
REPOSITORY ?=
play: $(PLAY) ## Make a page for a browser, in which you play with the Raft of this project, and break it (REPOSITORY=address for links to the code)
	@echo "Open this in a browser: file://$(abspath $(PLAY))"

# The order of TeaVM's output depends on the identity hashes of objects. hashCode=2 makes them constant, so that each build gives
# the same bytes.
$(PLAY): pom.xml target/play/repository $(shell find src/main src/lab -type f ! -name '*.md')
	$(MVN) -Pplay compile
	@java -XX:+UnlockExperimentalVMOptions -XX:hashCode=2 \
		-cp target/classes:$$(cat target/play.classpath) io.ringleader.lab.play.PlayPage $(PLAY) '$(REPOSITORY)'

# This file changes only if REPOSITORY does, and then make builds the page again.
target/play/repository: always
	@mkdir -p $(@D)
	@echo '$(REPOSITORY)' | cmp -s - $@ || echo '$(REPOSITORY)' > $@

SCRIPT ?= election
show: build ## Make a web page of a lesson in src/lab/course/lessons (SCRIPT=election)
	@$(LAB).learn.ShowScript $(SCRIPT) target/show/$(SCRIPT).html

SEED ?= 1
sim: build ## Simulate a cluster with random faults (SEED=1, ARGS="--html run.html")
	@bin/ringleader simulate --seed $(SEED) $(ARGS)

ringlet: PORT = 7210
ringlet: ## Run five nodes of Ringlet, the small database of docs/ringlet.md, until Ctrl-C (PORT=7210)
	@exec src/lab/bin/ringlet.sh target/ringlet '$(PORT)'

RULE ?=
# Only the exercises of the database have drafts, and need the jar.
HAS_DRAFT = $(if $(RULE),$(shell grep -ls '^draft: ' src/lab/course/exercises/??-$(call typed,RULE).txt))
exercise: $(if $(HAS_DRAFT),build) ## List the exercises, or begin one: write a rule yourself (RULE=vote)
	@mkdir -p target/exercise
	@javac -d target/exercise -sourcepath src/lab/java src/lab/java/io/ringleader/lab/learn/MakeExercise.java
	@java -cp target/exercise io.ringleader.lab.learn.MakeExercise '$(RULE)'

PROJECT = raft
PROJECT_raft = MakeProject
PROJECT_ringlet = MakeRinglet
PROJECT_move = MakeMove
project: MAKER = $(or $(PROJECT_$(PROJECT)),$(error PROJECT must be raft, ringlet or move))
project: ## Write your own Raft, a database (PROJECT=ringlet) or its moves (PROJECT=move), and let a judge test it (docs/learn.md)
	@mkdir -p target/exercise
	@javac -d target/exercise -sourcepath src/lab/java src/lab/java/io/ringleader/lab/learn/$(MAKER).java
	@java -cp target/exercise io.ringleader.lab.learn.$(MAKER)

handout: build ## Make the folder "handout" for students: all exercises and the three projects, and no solutions
	@mkdir -p target/exercise
	@javac -d target/exercise -sourcepath src/lab/java src/lab/java/io/ringleader/lab/learn/Handout.java
	@java -cp target/exercise io.ringleader.lab.learn.Handout

FROM ?= exercise
POINTS ?= target/points.json
grade: test-classes ## Run the tests of all exercises in a folder, and write the points as JSON (FROM=exercise, POINTS=target/points.json)
	@$(LAB_WITH_TESTS).learn.Grade '$(FROM)' '$(POINTS)'

##@ Use it in your own program

LIBRARY := target/ringleader-raft
library: $(LIBRARY)-javadoc.jar ## Make target/ringleader-raft.jar, with its sources and Javadoc

$(LIBRARY)-javadoc.jar: pom.xml $(wildcard $(patsubst %,src/main/java/io/ringleader/%/*,raft driver machinecheck))
	$(MVN) -Dmaven.test.skip=true pre-integration-test

install: ## Put ringleader-raft, and ringleader for a cluster inside your tests, into the local Maven repository: "mvn install" without tests
	$(MVN) -Dmaven.test.skip=true install
	@echo "Installed. src/main/java/io/ringleader/raft/README.md says how to use Raft, and docs/libraries.md how to test with a cluster."

example: PORT = 7101
example: build ## Run a replicated counter on that jar as three processes, until Ctrl-C (PORT=7101)
	@exec src/lab/bin/example.sh $(LIBRARY).jar target/example '$(PORT)'

##@ Test

check: ## Check a change: the linters, "make test", the last upgrade, the main tests with real nodes, and some seeds
	@src/lab/bin/prepare.sh $$(awk '/^[0-9]/ { last = $$2 } END { print last }' src/test/resources/releases.txt)
	@$(MAKE) --no-print-directory test
	@KEEP_SKIPPED_TESTS=1 $(MAKE) --no-print-directory test-long PROFILES=long,check

# One JVM for each processor, but at most four, because each JVM may take a quarter of the memory.
FORKS ?= $(shell { nproc 2>/dev/null || echo 2; } | awk '{ print ($$1 < 4 ? $$1 : 4) }')
test: ## Build, and run the main tests
	@src/lab/bin/tests.sh $(MVN) -Dforks=$(FORKS) -Dmaven.javadoc.skip=true verify

one: $(if $(findstring IT,$(value TEST)),build) ## Compile the changes, and run some tests (TEST=RouterTest, ARGS=Java flags)
	@TEST_OPTS=$(call typed,ARGS) src/lab/bin/one.sh $(call typed,TEST)

# Tests with real nodes often wait. The long unit tests only compute, so they run meanwhile, with a low priority
# and with the Java options that need the least processor time.
LONG_unit = nice -n 15 $(MVN) -P$(PROFILES) -Dforks=$(FORKS) "-DargLine=@src/lab/simulator.options -XX:MaxRAMPercentage=25" surefire:test
LONG_processes = $(MVN) -P$(PROFILES) -Dforks=$(FORKS) failsafe:integration-test surefire:test@slow failsafe:verify
LONG_all = $(LONG_unit) & $(LONG_processes); real=$$?; wait $$! && exit $$real
PART = all
PROFILES = long
test-long: ## Run the other tests: real nodes, client libraries, upgrades, browsers (PART=unit or processes)
	$(if $(LONG_$(PART)),,$(error PART must be unit, processes or all))
	@$(MVN) -DskipTests pre-integration-test
	@$(MAKE) --no-print-directory build
	@src/lab/bin/tests.sh sh -c '$(LONG_$(PART))'

lint: lint-java lint-scripts lint-chart ## Run Error Prone, the format check and the linters of scripts and of the chart

# Error Prone sees only what Maven compiles, and Maven keeps the classes of a build without checks. So delete these classes first.
lint-java: ## Run only Error Prone and the format check
	rm -rf target/classes target/test-classes target/maven-status
	$(MVN) -Pstrict test-compile spotless:check

format: ## Format the sources
	$(MVN) spotless:apply

lint-scripts: ## Run the linters on the scripts that were added after release 0.6.0
	@src/lab/bin/lint-scripts.sh

MINUTES ?= 10
soak: build ## Run simulated clusters of random seeds on all cores (MINUTES=10)
	@java @src/lab/simulator.options -jar $(JAR) simulate --minutes $(MINUTES)

sim-coverage: build ## Show which branches and marks of the product random seeds do not reach (MINUTES=10)
	@src/lab/bin/sim-coverage.sh $(MINUTES) $(ARGS)

# Maven also succeeds if it skips the test, so the report decides.
model-check: REPORT = target/surefire-reports/TEST-io.ringleader.lab.modelcheck.ModelCheckerTest.xml
model-check: ## Visit all states of small clusters
	sources=$$(src/lab/bin/model-check-sources.sh) && unset LARGE_WORLDS_ARE_CHECKED && rm -f $(REPORT) && \
		$(MVN) "-DargLine=@src/lab/simulator.options -Xmx3g" -Dtest=ModelCheckerTest test && \
		grep -q '<testsuite .* skipped="0"' $(REPORT) && echo "$$sources" >src/lab/model-checked.txt

mutants: test-classes ## Break the source in every way listed and show which test notices (ONLY=regex of names; TABLE=1: write the table of mutants and tests)
	@$(LAB_WITH_TESTS).mutants.Trials --only=$(call typed,ONLY) $(if $(TABLE),--table) --seconds $(or $(SECONDS),0.5)

mutant-rows: ## Add the missing rows to the table of mutants, with only the tests that each mutant names (ONLY=regex: write these rows)
	@src/lab/bin/one.sh
	@java -ea -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dringleader.audit=true \
		-cp "target/one/test-classes:target/one/classes:$$(tr : '\n' <target/one/libraries | grep -v /org/teavm/ | paste -sd:)" \
		io.ringleader.lab.mutants.NamedRows $(call typed,ONLY)

put-back: build ## Put faults of the past back, and show how soon the simulator notices each (ONLY=regex of names, MINUTES=10 without a find)
	@$(LAB).mutants.PutBack --only=$(call typed,ONLY) --minutes $(MINUTES) $(ARGS)

SECONDS_LONG ?= 300
test-greedy: ## Overload real nodes that have small heaps with greedy clients (SECONDS_LONG=300)
	$(MVN) -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=GreedyClientsIT \
		-Dringleader.greedy.seconds=$(SECONDS_LONG) -Dringleader.greedy.seed=$$(date +%s) verify

test-differential: ## Compare with memcached for longer (SECONDS_LONG=300, MEMCACHED=path), installing it if that is possible
	@src/lab/bin/install.sh memcached
	$(MVN) -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false -Dit.test='*DifferentialIT' \
		-Dringleader.differential.seconds=$(SECONDS_LONG) -Dringleader.differential.seed=$$(date +%s) verify

ONLY ?=
test-clients: build ## Test client libraries while nodes are killed, paused and cut off (ARGS=--write: tables into docs, ONLY=regex: faults only, ONLY=locks: lock libraries, ONLY=caches, ONLY=hit-rate: eviction)
	@ONLY='$(ONLY)' src/lab/clients/run.sh $(ARGS)

test-container: package ## Build the image, and start it as people start memcached (ENGINE=docker, podman or buildah; ONLY=regex)
	@ONLY=$(call typed,ONLY) src/lab/container/run.py

test-machines: package ## Install, upgrade and use the Debian package under a real systemd, as root (CASES="install upgrade socket")
	@src/lab/machines/run.sh $(CASES)

test-kubernetes: ## Change a cluster of the chart under a real control plane, as root (KUBELETS=real, TOOL=kubectl, KILL=1: kill the controller, CASES="install five")
	@src/lab/kubernetes/run.sh --check
	@$(MAKE) --no-print-directory package
	@src/lab/kubernetes/run.sh src/lab/kubernetes/cases.sh $(CASES)

lint-chart: ## Lint the Helm chart, and check the settings that it renders
	@src/lab/kubernetes/lint.sh

WORKLOAD ?= .*
NEMESIS ?= .*
MUTANT ?=
jepsen: MINUTES = 60
jepsen: build ## Our own Jepsen-style suite in Java, not the folder "jepsen"; as root (MINUTES=60, WORKLOAD=regex, NEMESIS=regex, MUTANT=name)
	@$(LAB).faults.jepsen.Jepsen --minutes $(MINUTES) \
		--workload '$(WORKLOAD)' --nemesis '$(NEMESIS)' --mutant '$(MUTANT)' $(ARGS)

STATES ?= 500
test-power: build ## Cut the power of a node in QEMU, and check its writes (STATES=500, MUTANT=name)
	@$(patsubst java,java -Xmx1g -XX:+UseG1GC -XX:TieredStopAtLevel=1 -Dringleader.audit=true,$(LAB)).faults.power.PowerCuts \
		--states $(STATES) $(if $(MUTANT),--mutant '$(MUTANT)') $(ARGS)

##@ Measure

ROUNDS ?= 5
MEASURE = $(LAB).compare
# The load generator leaves the processors to the servers: it uses only Java's first compiler, and collects garbage between the turns.
COMPARE = $(patsubst java,java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn256m,$(MEASURE))
bench: build ## Measure beside the memcached, Valkey, Redis and etcd on the PATH, or only some rows (ROWS=regex), or beside older builds (OLD=path,path); SECONDS=10, ROUNDS=5
	@$(COMPARE).Comparison --seconds $(or $(SECONDS),$(if $(filter undefined,$(origin OLD)),10,5)) --rounds $(ROUNDS) \
		--rows=$(call typed,ROWS) $(if $(filter undefined,$(origin OLD)),,--old=$(call typed,OLD)) $(ARGS)

bench-chart: build ## Draw latency against load for Ringleader and its peers into docs/images/latency.svg
	@$(COMPARE).LatencyChart $(ARGS)

bench-headline: build ## Compare throughput with other systems (ARGS=--write puts the table into docs/performance.md)
	@$(COMPARE).Comparison --headline --seconds $(or $(SECONDS),3) --rounds $(if $(filter file,$(origin ROUNDS)),3,$(ROUNDS)) $(ARGS)

bench-library: CLASSES = target/libraries:$$(cat target/libraries/classpath):target/classes
bench-library: build ## Compare the Raft library with SOFAJRaft, which it downloads
	@$(MVN) -f src/lab/libraries org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
		"-Dmdep.outputFile=$(CURDIR)/target/libraries/classpath"
	@javac -proc:none -cp "$(CLASSES)" -d target/libraries src/lab/libraries/ThreeReplicas.java
	@$(COMPARE).Comparison --libraries "$(CLASSES)" --seconds $(or $(SECONDS),3) --rounds $(ROUNDS) $(ARGS)

ITEMS ?= 5000000
bench-memory: build ## Measure the memory that an item takes, how many fit into 2 GiB, and how full nodes behave (ITEMS=5000000)
	@src/lab/bin/install.sh memcached redis-server strace etcd || true # a missing system is left out
	@$(MEASURE).MemoryComparison --items $(ITEMS) $(ARGS)
	@$(MEASURE).Capacity
	@$(MEASURE).FullNodes
	@java -Xmx4g -XX:+UseG1GC -XX:G1HeapRegionSize=1m -XX:MaxNewSize=32m \
		-cp target/classes:$(JAR) io.ringleader.lab.compare.StoreStalls # the heap as in bin/ringleader

bench-resident: build ## Measure the resident memory of a full cache beside memcached, and beside an older build (OLD=directory); SECONDS=30, ARGS="64 1024" are the values of -m
	@src/lab/bin/install.sh memcached
	@src/lab/bin/resident-memory.sh $(or $(SECONDS),30) $(or $(ARGS),64 1024)

bench-start: build ## Measure the processor time for the start of a node, a proxy and a tool (OLD=the bin/ringleader of an older build, ROUNDS=5)
	@src/lab/bin/start-time.py $(ROUNDS) bin/ringleader $(OLD)

bench-restart: build ## Measure what snapshots of a GiB cost, and how long a restart with it takes (ARGS="--bytes 100000000")
	@$(MEASURE).RestartBench $(ARGS)

bench-repartition: build ## Measure the longest wait of a client during a repartition (ARGS="1000000 1000": items, bytes of a value)
	@src/lab/bin/repartition-pause.sh $(or $(ARGS),1000000 1000)

bench-large: build ## Time a restart, refill, backup, restore and split of large nodes (ARGS="1 400000 10000": partitions, items, bytes of a value)
	@src/lab/bin/large-partition.py $(or $(ARGS),1 400000 10000)

bench-backup: build ## Measure the longest wait of a client while backups run (SECONDS=20)
	@src/lab/bin/backup-pause.sh $(or $(SECONDS),20)

MICRO ?= .*
MICRO_ARGS ?= -wi 3 -w 2 -i 5 -r 2 -f 2
bench-micro: ## Measure single parts with JMH: time and bytes allocated per operation (MICRO=regex)
	$(MVN) -Pbench-micro test-compile
	@java -cp target/bench-micro-classes:target/classes:$$(cat target/bench-micro.classpath) org.openjdk.jmh.Main '$(MICRO)' \
		-bm avgt -tu ns -prof gc -foe true $(MICRO_ARGS)

test-failover: build ## Measure what clients notice of faults, at nodes and behind proxies, as root (ONLY=regex, SECONDS=15 each, ARGS=--write: the rows of proxies into docs)
	@$(LAB).faults.failover.Failover --only=$(call typed,ONLY) --seconds $(or $(SECONDS),15) $(ARGS)

##@ Release

package: build ## Make a tarball and a Debian package that include Java, in target/package
	@deploy/package/make.sh

release-files: build ## Keep what this release writes to disk, for the tests of later ones: once, at its commit
	@src/lab/bin/release-files.sh

play-copy: $(PLAY) ## Renew docs/play.html, the copy of that page which needs no build
	cp $(PLAY) docs/play.html

picture: SCRIPT = lost-leader
picture: PLAYED = free//nodes+3;start+1+2+3;timeout+1;stabilize;propose+1+a;stabilize;propose+1+b;drop+1+3;deliver+1+2;drop;crash+1;timeout+2;deliver;deliver;deliver;deliver
picture: show test-classes $(PLAY) ## Take the pictures in the README again, with Chromium
	@src/lab/bin/install.sh chromium
	@$(LAB_WITH_TESTS).browser.Screenshot target/show/$(SCRIPT).html docs/images/trace.png -nnnnnn
	@$(LAB_WITH_TESTS).browser.Screenshot '$(PLAY)#$(PLAYED)' docs/images/play.png ''
