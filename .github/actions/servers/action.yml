name: Servers for tests
description: Installs a JDK, Maven and the programs of verify/servers/install in a container of Debian 12.
runs:
  using: composite
  steps:
    - run: |
        apt-get -qy install --no-install-recommends bzip2 curl libatomic1 maven xz-utils
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: ./.github/actions/toolchain
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - run: .ci/run install
      shell: bash
