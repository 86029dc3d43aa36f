name: a restored standalone server founds a spanner
about: Its machines hold a later version than the backup, so the founding is refused, and they keep it.
rules: [BK-101, BK-105]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, do: backup, bolt: b1, as: night}
  - {at: 60s, do: publish, on: b1, says: new}
  - {at: 100s, do: restore, bolt: b1, backup: night}
  - {at: 200s, do: grow, bolt: b1}
  - {at: 205s, id: found, do: found, on: b1}
  - {at: 280s, id: doctor, do: doctor, on: b1, check: restore}
expect:
  - {at: 195s, expect: {version: new}}
  - {finally: {version: new}}
  - {finally: {answer: found, is: [MACHINES_AHEAD]}}
  - {finally: {answer: doctor, is: [warning]}}
