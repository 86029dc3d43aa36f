name: a rolling upgrade and back, with a standby and in a rollout
about: >-
  While the first wave bakes, the standby, its primary, the third bolt and the agents are upgraded. While the second
  bakes, all go back in the reverse order. The rollout finishes, and the standby takes over from its copy.
rules: [RL-3, RL-4, UP-9]
bolts:
  count: 3
  tier1: 5s
  checkin: 10s
  release: 0.7.0
  each:
    b1: {peers: {standby: b2, sync: one}}
agents: {release: 0.7.0}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.*]}, {match: [web2.*]}, rest], bake: 3m}}
  - {at: 80s, do: upgrade, bolts: b2, takes: 5s}
  - {at: 100s, do: upgrade, bolts: b1, takes: 5s}
  - {at: 120s, do: upgrade, bolts: b3, takes: 5s}
  - {at: 140s, id: agents, do: upgrade, on: b1, envoys: "*"}
  - {at: 6m, do: downgrade, envoys: "*"}
  - {at: 6m20s, do: downgrade, bolts: b3, takes: 5s}
  - {at: 6m40s, do: downgrade, bolts: b1, takes: 5s}
  - {at: 7m, do: downgrade, bolts: b2, takes: 5s}
  - {at: 15m, fault: power-cut, bolt: b1}
  - {at: 15m30s, id: promotion, do: promote, on: b2}
expect:
  - {never: {on: b3, rollout: halted}}
  - {at: 3m, expect: {answer: agents, is: [upgrades]}}
  - {at: 3m, expect: {on: b1, rollout: running, wave: 1}}
  - {at: 3m, expect: {on: b2, copy_of: b1, is: current}}
  - {at: 3m, expect: {envoy: web1.b1.example.com, applied: new}}
  - {at: 3m, expect: {envoy: web2.b1.example.com, applied: old}}
  - {at: 7m15s, expect: {on: b1, rollout: running, wave: 2}}
  - {at: 7m15s, expect: {envoy: web2.b3.example.com, applied: new}}
  - {at: 7m15s, expect: {envoy: web3.b3.example.com, applied: old}}
  - {at: 14m50s, expect: {on: b1, rollout: finished}}
  - {at: 14m50s, expect: {on: b2, copy_of: b1, is: current}}
  - {finally: {answer: promotion, is: [promoted]}}
  - {finally: {on: b2, serves: 3}}
  - {finally: {version: new}}
settle: 3m
