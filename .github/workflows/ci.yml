name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

# The stages of .ci/run, side by side.
jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      image: debian:bookworm
      # Tests kill process trees, and something must reap the orphans. As root, PostgreSQL needs a user namespace.
      options: --init --privileged
    steps:
      - run: apt-get -q update && apt-get -qy install --no-install-recommends ca-certificates git maven
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchain
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && .ci/run verify

  with-servers:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        stages: [servers, rehearsals, lint pairs demo nemesis]
    container:
      image: debian:bookworm
      # Tests kill process trees, and something must reap the orphans. The nemesis needs namespaces and loop devices.
      options: --init --privileged
    steps:
      - run: apt-get -q update && apt-get -qy install ca-certificates git
      - uses: actions/checkout@v7
        with:
          # The release is built from the history.
          fetch-depth: 0
      - uses: ./.github/actions/servers
      - run: .ci/run ${{ matrix.stages }}
