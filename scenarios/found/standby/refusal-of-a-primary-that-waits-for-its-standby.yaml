name: a refusal of a primary that waits for its standby
about: An answer does not wait for an absent standby, but its entry has to be on the primary's own disk before a crash can follow.
seed: 1
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one}}, b2: {standalone: false}}}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, fault: crash, bolt: b2, until: 50s}
  - {at: 21s, do: pin, on: b1, hostname: one.example.com, to: b1}
  - {at: 39s, fault: disk-slow, bolt: b1, by: 300ms, until: 41s}
  - {at: 40s, do: pin, on: b1, hostname: two.example.com, to: b1}
  - {at: 40s10ms, do: invite, on: b1, as: late}
  - {at: 40s20ms, do: make-token, on: b1, as: later, hostnames: "web*"}
  - {at: 40s100ms, fault: power-cut, bolt: b1, until: 45s}
