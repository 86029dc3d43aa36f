name: a machine is released after a publish
about: Its first run is of the new version, so the old one does not undo the work by hand.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: vigo-hold, envoys: web1.b1.example.com}
  - {at: 70s, do: edit, envoys: web1.b1.example.com}
  - {at: 80s, do: publish, on: b1, says: new}
  - {at: 120s, do: vigo-release, envoys: web1.b1.example.com}
expect:
  - {at: 119s, expect: {envoy: web1.b1.example.com, runs: 2}}
  - {finally: {envoy: web1.b1.example.com, runs: 4}}
