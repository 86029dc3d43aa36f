name: a publish waits for a distant standby
about: >-
  Unchanged files cost a publish a few round trips together. A file that the standby's disk has lost is fetched again
  first, and a new large one is waited for as long as its bytes come.
rules: [SB-39, TR-111]
settle: 90s
network: {between: 100ms, bandwidth: 1Mbit/s}
bolts:
  count: 2
  tier1: 5s
  each:
    b1: {segment: europe, peers: {standby: b2, sync: one}}
    b2: {segment: asia}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 20s, id: first, do: publish, on: b1, says: first, files: {size: 2kB, count: 150}}
  - {at: 60s, id: unchanged, do: publish, on: b1, says: second, files: {size: 2kB, count: 150}}
  - {at: 70s, do: lose-files, bolt: b2}
  - {at: 71s, id: lost, do: publish, on: b1, says: third, files: {size: 2kB, count: 150}}
  - {at: 100s, id: large, do: publish, on: b1, says: fourth, files: {name: large, size: 6MiB}}
expect:
  - {at: 59s, expect: {answer: first, is: [published]}}
  - {at: 62s, expect: {answer: unchanged, is: [published]}}
  - {at: 99s, expect: {answer: lost, is: [published]}}
  - {at: 165s, expect: {answer: large, is: [published]}}
