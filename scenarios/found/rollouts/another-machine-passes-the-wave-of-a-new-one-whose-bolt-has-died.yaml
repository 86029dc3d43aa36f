name: another machine passes the wave of a new one whose bolt has died
about: >-
  The version cuts off only the new machine, of which no heartbeat has told. The good news of another machine does not
  stand for it, so the wave waits until an operator skips the dead bolt.
bolts: {count: 3, tier1: 30s, checkin: 5s}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  # Whatever b2 announces from here on is lost.
  - {at: 99s, fault: multicast-cut, from: [b2], until: 106s}
  - {at: 99s500ms, do: claim, bolt: b2, patterns: ["*.b2.example.com", "*.b2.example.org"]}
  - {at: 100s, do: enroll, on: b2, hostname: new.b2.example.com}
  - {at: 102s, do: publish, on: b1, says: bad, plan: {waves: [{match: [new.*, web1.*]}, rest], guard: 10m}, harm: {does: cuts-off, envoys: new.*}}
  - {at: 105s, fault: power-cut, bolt: b2}
  - {at: 210s, do: takeover, on: b1, bolt: b2}
  - {at: 320s, do: rollout-skip, on: b1, bolt: b2}
  - {at: 400s, do: publish, on: b1, says: fixed}
expect:
  - {at: 200s, expect: {on: b1, holds_of: b2, envoys: 0}}
  - {at: 104s, expect: {envoy: new.b2.example.com, harmed: cuts-off}}
  - {at: 315s, expect: {on: b1, rollout: running, wave: 1}}
  - {at: 315s, expect: {envoy: web2.b1.example.com, applied: old}}
  - {at: 395s, expect: {on: b1, rollout: finished}}
