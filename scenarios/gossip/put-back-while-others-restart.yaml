name: put back while the others restart
about: >-
  A bolt has been restarted a few times, and then its disk is put back to before. Meanwhile the only other one restarts, so nobody
  can show it how far it had come. It is heard again all the same.
bolts: {count: 2, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 30s, fault: keep-image, bolt: b2, as: before}
  - {at: 40s, fault: crash-loop, bolt: b2, every: 5s, until: 70s}
  - {at: 80s, fault: crash, bolt: b1, until: 120s}
  - {at: 90s, fault: old-image, bolt: b2, image: before}
expect:
  - {at: 119s, expect: {on: b2, isolated: true}}
  - {within: 30s after heal, expect: {that: everyone sees everyone fresh}}
settle: 60s
