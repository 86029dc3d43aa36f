name: the full disk of a primary that waits for its standby
about: The bolt hears of a failed write only after those that wait for the standby. The entries of its answers still go to the log.
catches: failed-entry-is-not-logged
seed: 1
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one}}, b2: {standalone: false}}}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, fault: crash, bolt: b2, until: 50s}
  - {at: 21s, do: pin, on: b1, hostname: one.example.com, to: b1}
  - {at: 30s, fault: disk-full, bolt: b1, until: 32s}
  - {at: 31s, do: pin, on: b1, hostname: two.example.com, to: b1}
  - {at: 40s10ms, do: invite, on: b1, as: late}
  - {at: 40s20ms, do: make-token, on: b1, as: later, hostnames: "web*"}
expect:
  - {at: 35s, expect: {noted: not-journaled}}
