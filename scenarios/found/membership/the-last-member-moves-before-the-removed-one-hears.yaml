name: the last member moves before the removed one hears
about: >-
  A standby is removed during a split, and its primary gets another address. The standby runs on and knows only the old
  one, so nobody can tell the agent the new one. That is the known limitation all-addresses-changed.
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 40s, fault: partition, groups: [[b1], [b2]], until: 70s}
  - {at: 42s, do: remove, on: b1, bolt: b2}
  - {at: 48s, fault: move, bolts: b1}
expect:
  - {finally: {envoy: web.b1.example.com, offline: true}}
  - {at: 4m, expect: {bolt: b2, is: standalone}}
