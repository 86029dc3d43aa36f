name: the first wave goes off just before a publish
about: The preview still counts its machine. The second wave is the first that tries the version, so it has no budget.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, envoys: 12, hostname: "web{n}.b1.example.com"}
  - {at: 38s, fault: agent-crash, envoys: web1.b1.example.com}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest]}}
  - {at: 85s, fault: agent-crash, envoys: web7.b1.example.com}
expect:
  - {finally: {on: b1, rollout: halted}}
