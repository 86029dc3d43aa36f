name: a source that was off asks the target of its hand-over
about: It has not heard of the arrival, and must not call the row that the target gives it moving.
seed: 56017
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {tier2: 7s}}}
settle: 1m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 1m, fault: crash-at-effect, bolt: b1, number: 2, until: 1m6s463ms}
  - {at: 1m, do: reassign, on: b2, envoy: web1.b2.example.com, from: b2, to: b1}
  - {at: 1m3s892ms, fault: lost-answer, envoys: "*", says: same, until: 1m43s504ms}
  - {at: 1m19s263ms, do: pin, on: b1, hostname: at63636-2.b2.example.com, to: b1}
  - {at: 1m22s626ms, do: repoint, on: b1, bolt: b1, to: no address}
  - {at: 1m24s58ms, do: reassign, on: b1, envoy: web3.b2.example.com, from: b2, to: b1}
  - {at: 1m24s352ms, fault: power-cut, bolt: b2, until: 1m57s58ms}
  - {at: 1m40s286ms, fault: agent-crash, envoys: "*", until: 2m13s}
  - {at: 1m41s179ms, fault: delay, by: 200ms..2s, until: 2m13s}
  - {at: 1m54s58ms, fault: restart, bolt: b1}
  - {at: 2m512ms, do: read-envoys, on: b2, sort: policy, source: fanout, limit: 2, pages: 12, gap: 100ms}
  - {at: 2m512ms, do: read-journal, on: b1, of: b2, forward: true, limit: 200, pages: 12, via: [b2, b1]}
