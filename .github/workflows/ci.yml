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

jobs:
  run:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests kill process trees, and something must reap the orphans. The nemesis needs namespaces and loop devices.
      options: --init --privileged
    timeout-minutes: 60
    steps:
      - run: apt-get -q update && apt-get -qy install ca-certificates git
      - uses: actions/checkout@v7
        with:
          # The released builds are made from the history.
          fetch-depth: 0
      - uses: ./.github/actions/servers
      - run: .ci/run
