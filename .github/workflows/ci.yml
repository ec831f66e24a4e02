# SPDX-License-Identifier: BSL-1.0
#
# Runs each stage of .ci/run as a job of its own. Every night, the stages also run the checks that are too slow for that,
# and tests/platforms/run checks the other platforms.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, library, programs, project, lint, gcc, asan, tsan]
    container:
      image: debian:12
      options: --init --privileged # some tests create network namespaces
    steps:
      - name: Install Git and npm
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git npm
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters need the age of each file
      - name: Test
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          ${{ github.event_name == 'schedule' && 'scripts/test --all' || '.ci/run' }} ${{ matrix.stage }}

  macos:
    runs-on: macos-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - name: Test
        run: scripts/test

  platforms:
    name: ${{ matrix.platform }}
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        platform: [big-endian, arm64, armhf, posix, windows, wasm]
    container:
      image: debian:12
      options: --init --privileged # qemu needs a namespace
    steps:
      - name: Install Git and what micromamba needs
        run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Test
        run: tests/platforms/run ${{ matrix.platform }}
