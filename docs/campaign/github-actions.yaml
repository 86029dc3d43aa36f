# Copy to .github/workflows/campaign.yaml. Each night has 10,000 seeds of its own.
# Fresh seeds fail now and then, so read the result as a report, and let no merge depend on it.
name: campaign
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4] }
    env:
      SEEDS: ${{ github.run_number }}0000..${{ github.run_number }}9999
      SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npx --no -- vigosim campaign --seeds "$SEEDS" --shard "$SHARD/4" --minutes 105
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: "shard-${{ matrix.shard }}", path: campaign }
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { path: shards }
      - run: npx --no -- vigosim merge shards --coverage --assertions
