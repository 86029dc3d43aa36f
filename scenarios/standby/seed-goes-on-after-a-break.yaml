name: a seed goes on after a break
about: >-
  The line to a new standby breaks again and again, each time sooner than a whole copy could cross it. The copy becomes
  whole all the same, because each attempt goes on where the last one ended.
rules: [SB-9, SB-41]
settle: 90s
network: {between: 300ms, bandwidth: 80kbit/s}
bolts:
  count: 2
  tier1: 5s
  checkin: 5m
  each:
    b1: {segment: europe, peers: {standby: b2}}
    b2: {segment: asia}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: enroll, on: b1, envoys: 300, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: admit, bolts: b2, by: b1}
  - {at: 55s, fault: partition, groups: [[b1], [b2]], until: 65s}
  - {at: 80s, fault: partition, groups: [[b1], [b2]], until: 90s}
  - {at: 105s, fault: partition, groups: [[b1], [b2]], until: 115s}
  - {at: 130s, fault: partition, groups: [[b1], [b2]], until: 140s}
expect:
  - {at: 55s, expect: {on: b2, copy_of: b1, is: none}}
  - {at: 130s, expect: {on: b2, copy_of: b1, is: current}}
