name: both bolts go back to their backups at once
about: Neither can know the newer machines until these check in.
settle: 15m
bolts: { count: 2, tier1: 5s }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: [b2], by: b1 }
  - { at: 2m, fault: keep-image, bolt: b1, as: one }
  - { at: 2m, fault: keep-image, bolt: b2, as: two }
  - { at: 3m, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com" }
  - { at: 20m, fault: old-image, bolt: b1, image: one }
  - { at: 20m, fault: old-image, bolt: b2, image: two }
expect:
  - { finally: { that: every envoy served } }
