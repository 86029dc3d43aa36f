name: agents wait longer for a handshake
about: >-
  One handshake with every agent takes this bolt 40 s, and no agent pauses for more than 15 s. If agents always gave up
  after 5 s, the bolt would do little else than handshakes that they have abandoned.
bolts: {count: 1, checkin: 15s, costs: {connection: 500ms}}
agents: {spread: false}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b1.example.com"}
  - {at: 2m, do: enroll, on: b1, envoys: 20, hostname: "db{n}.b1.example.com"}
  - {at: 4m, do: enroll, on: b1, envoys: 20, hostname: "mail{n}.b1.example.com"}
  - {at: 6m, do: enroll, on: b1, envoys: 20, hostname: "app{n}.b1.example.com"}
  - {at: 10m, fault: restart, bolt: b1}
expect:
  - {at: 599s, expect: {agents_waiting: 0}}
  - {at: 11m, expect: {load_of: b1, since: 10m, busy: at least 50%, timeouts: at least 50}}
  - {within: 3m after heal, expect: {agents_waiting: 0}}
settle: 6m
