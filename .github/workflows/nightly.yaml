# The tests of `npm run test:all`: every size, and every pinned release of Node.
name: nightly
on:
  schedule: [{ cron: "13 1 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        step: [small, medium-fast, medium-real, large-fast, large-real, nodes]
    env: { VIGO_THOROUGH: 1 }
    runs-on: ubuntu-24.04
    timeout-minutes: 300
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
