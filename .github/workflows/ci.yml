name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B -ntp verify
      - run: .ci/run demos

  servers:
    needs: verify
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests kill process trees, and something must reap the orphans.
      options: --init
    timeout-minutes: 60
    steps:
      - run: apt-get -q update && apt-get -qy install ca-certificates git
      - uses: actions/checkout@v4
        with:
          # The released build is made from the history.
          fetch-depth: 0
      - uses: ./.github/actions/servers
      - run: .ci/run lint servers bench

  site:
    needs: verify
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: .ci/run site

  packages:
    needs: verify
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B -ntp -Prelease -DskipTests verify
      # The check of the .deb boots a Debian from the host's own sources, so it runs where .ci/run does.
      - run: sudo --preserve-env=JAVA_HOME deploy/check archives
