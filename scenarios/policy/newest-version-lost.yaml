name: the newest policy is lost
about: >-
  The row of a policy spreads, but its bytes are lost with the disk of its author, which is put back to before any
  policy. That bolt serves the version before, like all others.
rules: [PO-9]
bolts: {count: 2, tier1: 5s}
network: {latency: 20ms..21ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: keep-image, bolt: b1, as: early}
  - {at: 30s, do: publish, on: b2, says: first}
  - {at: 40s, do: publish, on: b1, says: second}
  - {at: 40s30ms, fault: old-image, bolt: b1, image: early}
expect:
  - {at: 60s, expect: {on: b1, gives: first}}
settle: 30s
