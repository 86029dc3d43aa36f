name: agents are put back to a version that died with its bolt
about: >-
  Machines that got the fix after a takeover are restored from backups, in which they hold a version that no living bolt
  has. They get the fix again without another publish.
rules: [PO-103]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com"}
  - {at: 50s, fault: partition, groups: [[b1, b2], [b3]], until: 100s}
  - {at: 60s, do: publish, on: b3, says: second}
  - {at: 61s, do: publish, on: b3, says: third}
  - {at: 62s, do: publish, on: b3, says: fourth}
  - {at: 63s, do: publish, on: b3, says: fifth}
  - {at: 85s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 90s, fault: power-cut, bolt: b3}
  # With b2 away, b1 adopts all four.
  - {at: 108s, fault: stop, bolt: b2, until: 200s}
  - {at: 110s, do: takeover, on: b1, bolt: b3}
  - {at: 250s, do: publish, on: b2, says: fix}
  - {at: 300s, fault: agent-old-image, envoys: "*", copy: before}
expect:
  - {at: 249s, expect: {on: b1, machines_ahead: 4}}
  - {at: 249s, expect: {envoy: web1.b3.example.com, applied: fifth}}
  - {at: 299s, expect: {envoy: web1.b3.example.com, applied: fix}}
  - {finally: {envoy: web1.b3.example.com, applied: fix}}
  - {finally: {on: b1, machines_ahead: 0}}
settle: 4m
