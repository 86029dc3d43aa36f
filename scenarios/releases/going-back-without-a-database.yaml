name: a bolt that has lost its database goes back to ab8d57b0
about: >-
  The earlier release does not say that the database is lost, so nobody has the server join again, and its machines stay unserved.
seed: 99100311
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m5s124ms, fault: lose-disk, bolt: b3, until: 1m43s838ms}
  - {at: 1m51s521ms, do: downgrade, bolts: b3}
  - {at: 6m26s, do: repair, activate: true}
  - {at: 6m41s, do: repair, activate: true}
  - {at: 6m56s, do: repair, activate: true}
expect:
  - {finally: {envoy: web1.b3.example.com, refused: [OWNER_ELSEWHERE]}}
