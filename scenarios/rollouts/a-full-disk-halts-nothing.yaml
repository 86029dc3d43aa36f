name: a full disk halts nothing
about: One machine's disk is full before the publish, so the new file fails there. The rollout finishes, and the machine follows once it has room.
rules: [WV-108]
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 5s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 30s, fault: resource-fails, envoys: web2.b1.example.com, resource: state directory, until: 6m}
  - {at: 90s, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest]}}
expect:
  - {never: {on: b1, rollout: halted}}
  - {at: 5m, expect: {on: b1, rollout: finished}}
  - {finally: {version: new}}
