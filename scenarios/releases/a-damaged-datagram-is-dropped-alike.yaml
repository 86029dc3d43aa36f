name: a damaged datagram is dropped alike
about: A flipped bit gives a datagram a kind that no release has. Both releases count it under the same reason.
seed: 91
bolts: {count: 11, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: 0.7.0}, b2: {release: 0.7.0}, b3: {release: 0.7.0}, b4: {release: 0.7.0}, b5: {release: 0.7.0}, b6: {release: 0.7.0}, b7: {release: 0.7.0}, b8: {release: 0.7.0}, b9: {release: 0.7.0}, b10: {release: 0.7.0}, b11: {release: 0.7.0}}}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10, b11], by: b1}
  - {at: 1m, fault: corrupt, share: 35%, until: 1m27s58ms}
expect:
  - {at: 19s, expect: {noted: joined}}
