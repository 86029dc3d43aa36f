name: sign-offs outlast a restart
about: A group is scaled to zero during its bake, so the rollout keeps its machines. They raise no alarm after a crash.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, hostname: canary.b1.example.com}
  - {at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 4s, do: enroll-with, enrollment_token: web, envoys: 12, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, {rest: true, bake: 1m}]}}
  - {at: 125s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 130s, fault: crash, bolt: b1, until: 135s}
expect:
  - {at: 300s, expect: {on: b1, check: fleet, is: ok}}
  - {never: {on: b1, check: ephemeral machines, is: warning}}
