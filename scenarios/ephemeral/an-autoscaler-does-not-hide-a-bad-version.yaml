name: an autoscaler does not hide a bad version
about: The version passes its canary and breaks the group, whose machines sign off. They are kept, and it never finishes.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 12, hostname: "{id}"}

  - {at: 12s, do: enroll, on: b1, hostname: canary.b1.example.com}
  - {at: 1m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest]}, harm: {does: fails, envoys: "*.web.b1.example.com"}}
  - {at: 1m52s, fault: agent-leave, envoys: "*.web.b1.example.com"}
expect:
  - {never: {on: b1, rollout: finished}}
  - {finally: {on: b1, rollout: halted}}
  - {finally: {forgotten: false, envoys: "*.web.b1.example.com", at_least: 2}}
