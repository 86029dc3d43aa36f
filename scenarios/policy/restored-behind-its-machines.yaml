name: a restored bolt is behind its machines
about: >-
  A bolt publishes while it is cut off, and is then restored from an earlier backup, so only its machines have those
  versions. They keep them until the next publish, which may be at any bolt.
rules: [PO-103]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com"}
  - {at: 45s, fault: keep-image, bolt: b3, as: backup}
  - {at: 50s, fault: partition, groups: [[b1, b2], [b3]], until: 100s}
  - {at: 60s, do: publish, on: b3, says: second}
  - {at: 61s, do: publish, on: b3, says: third}
  - {at: 62s, do: publish, on: b3, says: fourth}
  - {at: 63s, do: publish, on: b3, says: fifth}
  - {at: 90s, fault: old-image, bolt: b3, image: backup}
  - {at: 200s, do: publish, on: b1, says: anew}
expect:
  - {at: 199s, expect: {on: b3, gives: first}}
  - {at: 199s, expect: {on: b3, machines_ahead: 4}}
  - {at: 199s, expect: {envoy: web1.b3.example.com, applied: fifth}}
  - {finally: {on: b3, machines_ahead: 0}}
  - {finally: {envoy: web1.b3.example.com, applied: anew}}
settle: 60s
