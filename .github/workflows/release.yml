name: Release

# RELEASING.md has the steps of a release, and the secrets of the environment "release".
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

jobs:
  linux:
    permissions:
      contents: read
    uses: ./.github/workflows/ci.yml

  platforms:
    permissions:
      contents: read
    uses: ./.github/workflows/platforms.yml

  build:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    environment: release
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: gpg --batch --import <<<"$SECRET_KEY"
        env:
          SECRET_KEY: ${{ secrets.RELEASE_SECRET_KEY }}
      - run: .ci/release --for-upload "${GITHUB_REF_NAME#v}"
        env:
          RELEASE_KEY: ${{ vars.RELEASE_KEY }}
          RELEASE_KEY_PASSPHRASE: ${{ secrets.RELEASE_KEY_PASSPHRASE }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          if-no-files-found: error

  # Before the downloads: Central can still refuse the bundle, and "mandate store fetch" needs the adapters there.
  central:
    needs: [linux, platforms, build]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    environment: release
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: target/release
      - run: .ci/upload-central "${GITHUB_REF_NAME#v}"
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}

  downloads:
    needs: central
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Mandate ${GITHUB_REF_NAME#v}"
          --notes "[Changes]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)"
          ./*/downloads/* ./*/public-key.asc
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
