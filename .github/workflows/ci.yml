# Runs before a merge. release.yml also calls this workflow before it builds a release.
name: ci
on:
  pull_request:
  merge_group:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-latest
    # A shard should end within 15 minutes. The rest is for slow downloads and a rerun of a flaky file.
    timeout-minutes: 25
    # `.ci/run` needs root on Debian, and namespaces to isolate the AI agents.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size 8g
    steps:
      - uses: actions/checkout@v7
      # Git refuses to use a repository that belongs to another user.
      - run: chown --recursive root .
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/run --all --shard ${{ matrix.shard }}/${{ strategy.job-total }}
        env:
          CTX_TEST_STRICT: '1'
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        # Editors and GitHub's runners run the bundles on Node.js 24.
        node: ['24.15', 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    env:
      CTX_TEST_OLDEST_NODE: '1'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
      - run: node scripts/tests/test.mjs --only slow,modules,stories
      - run: npm start
  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        vscode: ['1.128.0', stable]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: xvfb-run -a npm run test:extension
        if: runner.os == 'Linux'
        env:
          VSCODE_VERSION: ${{ matrix.vscode }}
      - run: npm run test:extension
        if: runner.os != 'Linux'
        env:
          VSCODE_VERSION: ${{ matrix.vscode }}
  conformance:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          path: ctx-hub
      - uses: actions/checkout@v7
        with:
          repository: etcd-io/raft
          ref: cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2
          path: raft
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run test:conformance
        working-directory: ctx-hub
        env:
          RAFT_TESTDATA: ${{ github.workspace }}/raft
  # The bundled libraries are development dependencies, which a user's own audit doesn't see.
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm audit --audit-level=high
  # Require this job in the branch protection rules. GitHub counts a skipped job as passed, but this one fails instead.
  passed:
    needs: [full, test, desktop, conformance, audit]
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - run: echo "$JOBS" | jq --exit-status 'all(.result == "success")'
        env:
          JOBS: ${{ toJSON(needs) }}
