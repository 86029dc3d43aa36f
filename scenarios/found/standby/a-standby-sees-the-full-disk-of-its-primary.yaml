name: a standby sees the full disk of its primary
about: The two are standalone, and their link stays up.
bolts:
  count: 2
  tier1: 5s
  each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: disk-full, bolt: b1, until: 60s}
  - {at: 21s, do: publish, on: b1, says: one}
  - {at: 30s, id: standby, do: doctor, on: b2, check: peer b1}
expect:
  - {finally: {answer: standby, is: [failed]}}
settle: 2m
