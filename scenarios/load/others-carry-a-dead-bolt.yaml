name: can the others carry this bolt's machines?
about: >-
  One of three bolts loses power for good, and an operator declares it dead. Its machines go to the other two, which
  have a tenth of the usual speed, as if each had ten times the machines. All are served again within five minutes, and
  afterwards the two have time to spare.
bolts: {count: 3, speed: 10%}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: v1}
  - {at: 30s, do: enroll, on: [b1, b2, b3], envoys: 150, hostname: "web{n}.{name}.example.com"}
  - {at: 10m, fault: power-cut, bolt: b3}
  - {at: 15m, do: takeover, on: b1, bolt: b3}
expect:
  - {at: 599s, expect: {agents_waiting: 0}}
  - {at: 15m, expect: {agents_waiting: 150}}
  - {at: 20m, expect: {agents_waiting: 0}}
  - always: {load_of: b1, since: 10m, busy: at most 50%, refusals: 0, timeouts: 0}
  - always: {load_of: b2, since: 10m, busy: at most 50%, refusals: 0, timeouts: 0}
settle: 10m
