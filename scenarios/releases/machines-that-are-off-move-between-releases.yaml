name: machines that are off move between releases
about: >-
  A failing machine is off while it goes from a bolt of the last release to a new one, on to another, and back. Every bolt
  warns of it all the way, and the machine finds its bolt in the end.
rules: [QU-13]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {release: 0.7.0}}}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: first}
  - {at: 15s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 25s, fault: resource-fails, envoys: "web1.*", resource: directory /srv/scenario, until: 290s}
  - {at: 60s, fault: agent-crash, envoys: "web1.*", until: 300s}
  - {at: 100s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 160s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b2, to: b3}
  - {at: 220s, do: reassign, on: b3, envoy: web1.b1.example.com, from: b3, to: b1}
expect:
  - {at: 150s, expect: {on: b2, counts: {envoys: 1, offline: 1, noData: 0}}}
  - {at: 150s, expect: {on: b1, check: convergence, is: warning}}
  - {at: 150s, expect: {on: b3, check: convergence, is: warning}}
  - {at: 210s, expect: {on: b3, counts: {envoys: 1, offline: 1, noData: 0}}}
  - {at: 210s, expect: {on: b1, check: convergence, is: warning}}
  - {at: 280s, expect: {on: b1, check: convergence, is: warning}}
  - {at: 280s, expect: {on: b2, check: convergence, is: warning}}
  - {finally: {envoy: web1.b1.example.com, served_by: b1}}
