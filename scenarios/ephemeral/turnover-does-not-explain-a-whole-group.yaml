name: turnover does not explain a whole group
about: No resource fails, but every machine of a busy group is shut down before the end of its bake.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, hostname: canary.b1.example.com}
  - {at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 4s, do: enroll-with, enrollment_token: web, envoys: 12, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 30s, until: 1m, fault: machines-scale, enrollment_token: web, rate: 40/m, killed: 0%}
  - {at: 85s, fault: agent-leave, envoys: "*.web.b1.example.com"}
expect:
  - {finally: {on: b1, rollout: halted}}
