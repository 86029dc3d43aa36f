name: a lost canary halts beside an older bolt
about: 0.3.0 would not wait for a substitute, so there is none until that bolt is upgraded.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b2: {release: 0.3.0}}}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, staged: true}
  - {at: 40s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 42s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 2m, do: upgrade, all: true}
expect:
  - {at: 119s, expect: {on: b2, rollout: halted}}
  - {finally: {on: b2, rollout: finished}}
