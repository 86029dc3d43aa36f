name: a promoted standby removes its primary with a new recovery key
about: While the primary is off, the founder gets a successor, which replaces the recovery key. The primary knows neither key.
rules: [GS-102]
bolts:
  count: 4
  each: {b2: {standalone: false, peers: {standby: b3, sync: none}}, b3: {standalone: false}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: power-cut, bolt: b2, until: 4m}
  - {at: 90s, id: promotion, do: promote, on: b3}
  - {at: 100s, do: leave, bolt: b1, successor: b4}
  - {at: 110s, do: admit, bolts: b4, by: b3}
  - {at: 120s, fault: stop, bolt: b1}
  - {at: 130s, do: replace-recovery, on: b4}
  - {at: 140s, do: remove, on: b3, bolt: b2, recovery: true}
expect:
  - {finally: {answer: promotion, is: [promoted]}}
  - {finally: {bolt: b2, is: removed}}
