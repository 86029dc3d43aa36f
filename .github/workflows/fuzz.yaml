# Property tests, random scenarios and random faults around the shipped scenarios, with fresh seeds.
# Each failure is kept with the command that repeats it.
name: fuzz
on:
  schedule: [{ cron: "43 1 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm run fuzz -- --minutes 60 --out failures --junit fuzz.xml
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: failures
          path: |
            failures
            fuzz.xml
  pile-ups:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npx --no -- vigosim fuzz --about pile-ups --minutes 20 --out failures
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: pile-ups, path: failures }
