name: a disk that hangs is seen
about: Syncs take a minute. No write fails, so only the age of the waiting one can show it.
bolts: {count: 1, each: {b1: {standalone: true}}}
steps:
  - {at: 10s, fault: disk-slow, bolt: b1, by: 60s, until: 60s}
  - {at: 11s, do: publish, on: b1, says: one}
  - {at: 15s, id: early, do: doctor, on: b1, check: disk}
  - {at: 25s, id: hanging, do: doctor, on: b1, check: disk}
  - {at: 90s, id: after, do: doctor, on: b1}
expect:
  - {finally: {answer: early, is: [ok]}}
  - {finally: {answer: hanging, is: [failed]}}
  - {finally: {answer: after, is: [ok]}}
settle: 30s
