name: a dead bolt brings back the version of its machines
about: >-
  Adopted machines hold a version that only their dead bolt has. They keep it, and nobody publishes. When that bolt
  starts again its version is live everywhere, and nothing is left to warn of.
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
  - {at: 90s, fault: power-cut, bolt: b3, until: 300s}
  # With b2 away, b1 adopts all four.
  - {at: 108s, fault: stop, bolt: b2, until: 200s}
  - {at: 110s, do: takeover, on: b1, bolt: b3}
expect:
  - {at: 299s, expect: {that: every envoy served}}
  - {at: 299s, expect: {envoy: web1.b3.example.com, applied: fifth}}
  - {at: 299s, expect: {envoy: web4.b3.example.com, applied: fifth}}
  - {at: 299s, expect: {on: b1, machines_ahead: 4}}
  - {finally: {on: b1, gives: fifth}}
  - {finally: {on: b1, machines_ahead: 0}}
  - {always: {on: b1, rivals: 0}}
settle: 90s
