name: a restored bolt has a machine that is off
about: Its peer knew the machine. It stays counted as offline, also after a restart, and the check goes on warning.
rules: [BK-104]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: one}
  - {at: 40s, do: backup, bolt: b2, as: night}
  - {at: 50s, do: enroll, on: b2, hostname: db1.b2.example.com}
  - {at: 80s, fault: agent-crash, envoys: db1.*}
  - {at: 140s, id: before, do: doctor, on: b1, check: fleet}
  - {at: 150s, do: restore, bolt: b2, backup: night}
  - {at: 4m, fault: restart, bolt: b2}
  - {at: 6m, id: after, do: doctor, on: b1, check: fleet}
expect:
  - {finally: {answer: before, is: [warning]}}
  - {finally: {answer: after, is: [warning]}}
  - {finally: {on: b1, holds_of: b2, envoys: 3}}
