name: Platforms

# A release waits for these tests. Start them by hand before a tag, so that a failure does not cost a version.
on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  library:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    env:
      # The tests of the etcd adapter run on an embedded node.
      MODULES: library/election,verify/election,library/testkit,library/stores/jdbc,library/stores/etcd
      # The README's first job. The session guard's tests run on H2 and on an embedded PostgreSQL.
      JOBS: library/integrations/spring-boot,verify/jobs
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      # In two steps, so that the tests of the node and of the fixtures do not run.
      - run: mvn -B -ntp -Pquick -pl "$MODULES,$JOBS" -am install
      - run: mvn -B -ntp --fail-at-end -pl "$MODULES,$JOBS" verify
