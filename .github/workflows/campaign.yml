# Runs the tests that are too slow for every change, with one job for each part of `npm run campaign`.
name: campaign
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
env:
  CTX_TEST_STRICT: '1'
jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - id: list
        run: |
          parts=$(node scripts/tests/campaign.mjs --list)
          echo "parts=$parts" >> "$GITHUB_OUTPUT"
  run:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # The tests need root on Debian, network namespaces and loop devices.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size 8g
    steps:
      - uses: actions/checkout@v7
      # Git refuses to use a repository that belongs to another user.
      - run: chown --recursive root .
      - if: matrix.part == 'real-forge' || matrix.part == 'current-git'
        uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
          generate-run-shell: false
      - run: npm run campaign -- --only "$PART"
        env:
          PART: ${{ matrix.part }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: ${{ matrix.part }}
          path: test-output
