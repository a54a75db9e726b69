name: ci
on:
  push:
    branches: [main] # other branches run through their pull requests
  pull_request:
  workflow_call: # from nightly.yml
permissions:
  contents: read
jobs:
  test:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # Pull requests get the short check. The branch main gets everything, and the nightly run also soaks.
        part: >-
          ${{ fromJSON(github.event_name == 'pull_request' && '["check"]'
          || github.event_name == 'schedule' && '["main", "long-unit", "long-processes", "large-worlds", "soak"]'
          || '["main", "long-unit", "long-processes", "large-worlds"]') }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the tests of upgrades build earlier releases from the history
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Install Maven
        run: |
          mvn -q -B dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory="$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
      - name: Cache the jars of earlier releases
        if: matrix.part == 'long-processes'
        uses: actions/cache@v5
        with:
          path: target/releases/*.jar
          key: releases-${{ hashFiles('src/test/resources/releases.txt', 'src/lab/bin/release-jar.sh') }}
      # Root must use the runner's Maven repository, because only that repository is cached. mvn.sh adds its own options.
      - name: Run .ci/run
        run: >
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository"
          .ci/run ${{ matrix.part }}
      - name: Let the runner read the files of root
        if: always()
        run: sudo chown -R "$USER" .
      - name: Keep the logs and traces
        if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          path: |
            target/tests.log
            target/skipped-tests.txt
            target/*-reports
            target/traces
            target/it/*/*.log
            target/namespaces/*/*.log
