name: a recorded bolt takes the rest
about: A setting that was unset when the recording began is set, and so replays in another place of the same state.
catches: replay-minds-the-order-of-fields
seed: 147
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, do: record, bolt: b3}
  - {at: 1m, fault: restart, bolt: b3}
  - {at: 3m25s627ms, fault: isolate, bolts: b1, until: 3m29s672ms}
  - {at: 3m26s265ms, do: claim, bolt: b3, patterns: ["*.b3.example.com"], take_rest: true}
