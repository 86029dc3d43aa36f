name: a bolt is heard again when its clone is off
about: The others know newer heartbeats of the clone. The bolt has to get above them soon, although it is still marked as a duplicate.
seed: 3
bolts: {count: 3, tier1: 30s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: clone, bolt: b1, as: twin}
  - {at: 329s, id: twice, do: doctor, on: b2, check: bolt b1}
  - {at: 330s, fault: power-cut, bolt: twin}
  - {at: 530s, id: heard, do: doctor, on: b2, check: peer b1}
expect:
  - {finally: {answer: twice, is: [warning]}}
  - {finally: {answer: heard, is: [ok]}}
settle: 1m
