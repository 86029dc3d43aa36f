name: agents of the last release at bolts of this build
about: They enroll, apply a policy and its rollback, follow a drain, and are adopted when their bolt is lost.
rules: [RL-4]
bolts: {count: 3, tier1: 5s, checkin: 10s}
agents: {release: 0.7.0, each: {"web3.*": {release: current}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 40s, do: publish, on: b1, says: bad}
  - {at: 60s, do: roll-back-by, on: b1, versions: 1}
  - {at: 70s, do: drain, on: b1, bolt: b2, to: b1}
  - {at: 100s, fault: power-cut, bolt: b3}
  - {at: 130s, do: takeover, on: b1, bolt: b3}
expect:
  - {at: 59s, expect: {envoy: web1.b2.example.com, applied: bad}}
  - {at: 65s, expect: {envoy: web1.b2.example.com, applied: good}}
  - {finally: {on: b1, serves: 6}}
settle: 4m
