name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  slices:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(.ci/long --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  long:
    needs: slices
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests kill process trees, and something must reap the orphans. The nemesis needs namespaces and loop devices.
      options: --init --privileged
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        slice: ${{ fromJSON(needs.slices.outputs.names) }}
    steps:
      - run: apt-get -q update && apt-get -qy install ca-certificates git
      - uses: actions/checkout@v7
        with:
          # The release is built from the history.
          fetch-depth: 0
      - uses: ./.github/actions/servers
      - run: .ci/long ${{ matrix.slice }}
