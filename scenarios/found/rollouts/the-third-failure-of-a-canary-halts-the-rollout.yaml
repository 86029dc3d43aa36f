name: the third failure of a canary halts the rollout
about: Good runs in between do not reset the count of failures. It expects nothing, so an oracle has to notice the bug.
catches: good-run-clears-count-of-failures
bolts: {count: 1, checkin: 10s, forget_after: 2m, each: {b1: {standalone: true}}}
settle: 5m
steps:
  - {at: 1s, do: publish, on: b1, says: old}
  - {at: 2s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 1m}}
  - {at: 70s, until: 82s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 110s, until: 122s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 150s, until: 162s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 190s, until: 202s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario}
  - {at: 230s, until: 242s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario}
