name: the target of a move forgets a machine that has left
about: >
  An ephemeral machine signs off while a drain offers it, and the source forgets it after the hand-over. The target must
  not list it for long, also after the source has restarted.
seed: 12
network: {between: 300ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {segment: europe}, b2: {segment: asia}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b2.example.com", uses: 1}
  - {at: 14s, do: enroll-with, enrollment_token: group, hostname: "{id}"}
  - {at: 30s, do: drain, on: b2, bolt: b2}
  - {at: 31s, fault: agent-leave, envoys: "web-*"}
  - {at: 1m30s, fault: restart, bolt: b2}
expect:
  - {at: 1m, expect: {on: b1, counts: {envoys: 0}}}
  - {finally: {on: b1, counts: {envoys: 0}}}
