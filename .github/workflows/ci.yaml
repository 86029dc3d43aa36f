# All that must hold before a change is taken. The tests are in .ci/run, so that they run the same anywhere.
name: ci
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm run check
  test:
    strategy:
      fail-fast: false
      matrix:
        step: [small, generated, medium-fast, medium-real]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The tests use Debian's packages, and boot systemd in namespaces of their own.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        # Earlier releases are built from the history.
        with: { fetch-depth: 0, persist-credentials: false }
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: chown -R root:root .
      - run: .ci/run ${{ matrix.step }}
  convergence:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npx --no -- vigosim fuzz --about convergence --minutes 2 --out failures
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: convergence, path: failures }
