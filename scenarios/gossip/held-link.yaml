name: a link holds everything for five minutes and then lets it go
about: Old messages of a bolt arrive all at once, long after it was removed.
rules: [PL-26]
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b3, envoys: 5, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: delay, by: 5m..5m, from: b3, to: [b1, b2], until: 6m}
  - {at: 70s, do: claim, bolt: b3, patterns: ["*.b3.example.com", "*.x.example.com"]}
  - {at: 80s, do: remove, on: b1, bolt: b3}
expect:
  - {finally: {members: [b1, b2]}}
  - {finally: {bolt: b3, is: removed}}
  - {finally: {that: every envoy served}}
