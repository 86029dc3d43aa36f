name: a hint reaches a bolt of the last release
about: An upgraded bolt misses a member, and multicasts its addresses. The bolts of the last release drop that datagram, and go on.
seed: 31
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, also: [b3, b5], each: {b1: {release: 0.6.0}, b3: {release: 0.6.0}, b5: {release: 0.6.0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3, b5], by: b1}
  - {at: 45s, do: install-servers, bolts: [b1, b3, b5], version: 0.10.0}
  - {at: 1m49s6ms, do: upgrade, bolts: [b1], takes: 9s138ms}
  - {at: 2m23s459ms, fault: pause, bolt: b3, until: 2m56s540ms}
  - {at: 2m24s413ms, do: drain, on: b5, bolt: b5, rate: 2}
expect:
  - {at: 4m, expect: {members: [b1, b3, b5]}}
