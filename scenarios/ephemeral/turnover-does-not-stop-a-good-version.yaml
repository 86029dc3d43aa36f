name: turnover does not stop a good version
about: More machines sign off during their bake than the budget for silence takes, and more still come through it.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, hostname: canary.b1.example.com}
  - {at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 4s, do: enroll-with, enrollment_token: web, envoys: 16, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 30s, until: 2m30s, fault: machines-scale, enrollment_token: web, rate: 6/m, killed: 0%}
expect:
  - {finally: {on: b1, rollout: finished}}
