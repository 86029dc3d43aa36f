name: a drain is heard of without a link to its bolt
about: >-
  The last heartbeat is not stale yet, and is from before a restart that came before the drain.
seed: 148008741
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, stale_after: 120s, multicast: false}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m5s131ms, fault: stream-cut, to: b3, until: 2m8s}
  - {at: 1m5s142ms, fault: crash, bolt: b2, until: 1m6s571ms}
  - {at: 1m39s549ms, fault: stop, bolt: b1, until: 1m41s450ms}
  - {at: 2m2s431ms, do: drain, on: b1, bolt: b2, rate: 1}
  - {at: 3m8s, do: drain-order, on: b1, bolt: b2, order: activate}
  - {at: 4m13s, do: repair, activate: false}
  - {at: 4m28s, do: repair, activate: false}
  - {at: 4m43s, do: repair, activate: false}
expect:
  - {sometimes: {on: b1, sees: b2, marked: [draining]}}
  - {finally: {that: everyone sees everyone fresh}}
