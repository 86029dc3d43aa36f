name: two bolts are removed by the successor of a successor
about: Both were off meanwhile, and one was declared dead. Each learns of its removal, although they have a stream to each other.
rules: [GS-102]
bolts: {count: 6}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, fault: power-cut, bolt: b3, until: 5m}
  - {at: 30s, fault: power-cut, bolt: b4, until: 5m}
  - {at: 40s, do: leave, bolt: b1, successor: b5}
  - {at: 50s, do: admit, bolts: b5, by: b2}
  - {at: 60s, fault: stop, bolt: b1}
  - {at: 70s, do: leave, bolt: b5, successor: b6}
  - {at: 80s, do: admit, bolts: b6, by: b2}
  - {at: 90s, fault: stop, bolt: b5}
  - {at: 3m, id: dead, do: takeover, on: b2, bolt: b3}
  - {at: 4m, do: remove, on: b6, bolt: b3}
  - {at: 4m10s, do: remove, on: b6, bolt: b4}
  - {at: 4m50s, fault: isolate, bolts: [b2], until: 5m30s}
expect:
  - {finally: {answer: dead, is: [fenced]}}
  - {finally: {bolt: b3, is: removed}}
  - {finally: {bolt: b4, is: removed}}
  - {finally: {members: [b2, b6]}}
