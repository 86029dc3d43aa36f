name: a machine dies on its way to a promoted standby
about: >-
  The standby's copy lacks it, and a third bolt has sent it there. So the standby never hears of it, and the primary counts
  it once it is back.
bolts: {count: 3, tier1: 5s, checkin: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: none}}, b2: {standalone: false}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: hello}
  - {at: 40s, fault: partition, groups: [[b1], [b2]], until: 70s}
  - {at: 42s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 60s, fault: crash, bolt: b1, until: 4m}
  - {at: 62s, fault: agent-crash, envoys: "*", until: 100s}
  - {at: 90s, do: promote, on: b2}
  - {at: 99s, fault: crash, bolt: b2, until: 3m10s}
  - {at: 3m, fault: agent-crash, envoys: "*"}
  - {at: 5m, do: return, on: b1, bolt: b1}
expect:
  - {at: 170s, expect: {envoy: web1.b1.example.com, refused: [OWNER_ELSEWHERE]}}
