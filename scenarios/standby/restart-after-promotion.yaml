name: a promoted standby that restarts serves at once
rules: [PL-104]
bolts:
  count: 2
  tier1: 30s
  checkin: 10s
  each:
    b1: {patterns: "*.example.com", peers: {standby: b2}}
    b2: {patterns: []}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.example.com"}
  - {at: 2m, fault: crash, bolt: b1}
  - {at: 3m, do: promote, on: b2}
  - {at: 6m, fault: restart, bolt: b2}
settle: 10m
expect:
  - {at: 7m20s, expect: {agents_waiting: 0}}
  - {at: 10m, expect: {on: b2, check: removals, is: ok}}
