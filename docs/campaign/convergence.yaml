# Copy to .github/workflows/convergence.yaml. Each run has fresh seeds.
name: convergence
on:
  pull_request:
  workflow_dispatch:
permissions: { contents: read }
jobs:
  convergence:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npx --no -- vigosim fuzz --about convergence --minutes 2 --out failures
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: failures, path: failures }
