name: a rolling upgrade
about: >-
  Three bolts are upgraded one after the other, and then their agents by an order. Meanwhile policies are published at
  both releases, and a machine moves from an upgraded bolt to one that is not.
rules: [RL-3, RL-4]
bolts: {count: 3, tier1: 5s, checkin: 10s, release: 0.7.0}
agents: {release: 0.7.0}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: before}
  - {at: 40s, do: upgrade, bolts: b1, takes: 5s}
  - {at: 60s, do: publish, on: b1, says: at an upgraded bolt}
  - {at: 70s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3}
  - {at: 90s, do: upgrade, bolts: b2}
  - {at: 100s, do: publish, on: b3, says: at an earlier bolt}
  - {at: 120s, id: mixed, do: compare-answers, on: b3}
  - {at: 130s, do: upgrade, bolts: b3}
  - {at: 160s, id: agents, do: upgrade, on: b1, envoys: "*"}
expect:
  - {at: 85s, expect: {envoy: web1.b3.example.com, applied: at an upgraded bolt}}
  - {at: 85s, expect: {envoy: web1.b1.example.com, served_by: b3}}
  - {finally: {answer: mixed, is: [equal]}}
  - {finally: {answer: agents, is: [upgrades]}}
  - {finally: {envoy: web2.b1.example.com, applied: at an earlier bolt}}
  - {finally: {that: every envoy served}}
settle: 3m
