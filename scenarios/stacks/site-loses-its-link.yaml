name: a site of machines loses its link to all bolts
about: >-
  The machines of a data center reach their bolts through a VPN, which goes down; see hashicorp/nomad#4151. Meanwhile they
  keep their policy and repair drift. When the link is back they are served by the same bolt, and have lost nothing.
bolts: {count: 2, tier1: 5s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com", site: basement}
  - {at: 20s, do: publish, on: b1, stacks: v1}
  - {at: 60s, fault: isolate, bolts: basement, until: 5m}
  - {at: 2m, do: edit, envoys: "web*", resource: service nginx}
  - {at: 5m, fault: loss, from: basement, share: 30%, until: 6m}
expect:
  - {at: 4m, expect: {on: b1, counts: {envoys: 7, offline: 5}}}
  - {at: 4m, expect: {envoys: "web*", has: service nginx}}
  - {always: {envoy: web1.b1.example.com, served_by: b1}, from: 60s}
  - {within: 1m after heal, expect: {on: b1, counts: {offline: 0}}}
  - finally: {on: b1, counts: {converged: 7, offline: 0}}
settle: 3m
