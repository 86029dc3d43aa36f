name: a check fails while no bolt takes machines
about: Two operators drain the only two bolts at the same moment.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: drain, on: b1, bolt: b1}
  - {at: 30s, do: drain, on: b2, bolt: b2}
  - {at: 70s, do: drain-order, on: b1, bolt: b1, order: activate}
expect:
  - {at: 25s, expect: {on: b1, check: service, is: ok}}
  - {at: 60s, expect: {on: b1, check: service, is: failed}}
  - {at: 60s, expect: {on: b2, check: service, is: failed}}
  - finally: {on: b2, check: service, is: ok}
