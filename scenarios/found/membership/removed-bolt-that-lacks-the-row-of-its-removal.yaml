name: a removed bolt that lacks the row of its removal
about: A bolt is removed with a cut by a row whose parent it never got, so it cannot list its pin as undone. The member that holds the pin does.
seed: 1
bolts: {count: 3, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: mark, bolt: b3, as: theft}
  - {at: 31s, fault: partition, groups: [[b1], [b2, b3]], until: 60s}
  - {at: 35s, do: pin, on: b3, hostname: web1.b2.example.com, to: b3}
  - {at: 38s, fault: isolate, bolts: b3, until: 90s}
  - {at: 40s, do: pin, on: b1, hostname: web2.b2.example.com, to: b1}
  - {at: 45s, do: remove, on: b1, bolt: b3, cut: theft}
