name: a dead bolt is removed, and its last version with it
about: >-
  Removing the bolt does not take its machines back to an earlier version. The next publish replaces theirs, also on a
  machine that was off until then.
rules: [PO-103]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com"}
  - {at: 50s, fault: partition, groups: [[b1, b2], [b3]], until: 100s}
  - {at: 60s, do: publish, on: b3, says: second}
  - {at: 61s, do: publish, on: b3, says: third}
  - {at: 62s, do: publish, on: b3, says: fourth}
  - {at: 63s, do: publish, on: b3, says: fifth}
  - {at: 88s, fault: agent-crash, envoys: web4.b3.example.com, until: 350s}
  - {at: 90s, fault: power-cut, bolt: b3}
  - {at: 110s, do: takeover, on: b1, bolt: b3}
  - {at: 250s, do: remove, on: b1, bolt: b3}
  - {at: 300s, do: publish, on: b2, says: anew}
expect:
  - {at: 299s, expect: {envoy: web1.b3.example.com, applied: fifth}}
  - {finally: {envoy: web1.b3.example.com, applied: anew}}
  - {finally: {envoy: web4.b3.example.com, applied: anew}}
settle: 4m
