name: sign-offs outlast a restart
about: A group is scaled to zero during its bake, so the rollout keeps its machines. They raise no alarm after a crash or a drain.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 500ms, do: admit, bolts: b2, by: b1}
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, hostname: canary.b1.example.com}
  - {at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 4s, do: enroll-with, enrollment_token: web, envoys: 12, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, {rest: true, bake: 1m}]}}
  - {at: 125s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 130s, fault: crash, bolt: b1, until: 135s}
  - {at: 200s, do: drain, on: b1, bolt: b1}
expect:
  - {at: 195s, expect: {on: b1, check: fleet, is: ok}}
  - {at: 300s, expect: {on: b2, check: fleet, is: ok}}
  - {never: {on: b1, check: ephemeral machines, is: warning}}
