name: back-off ends a retry storm
about: >-
  A slow bolt restarts, and all its agents connect in one moment. Most give up before their handshake, which the bolt
  pays for all the same. Their pauses grow until it has time for those that come. With `backoff: false` beside `spread`
  the bolt works for nobody from then on, and I22 says so.
bolts: {count: 1, checkin: 1m, speed: 2%}
agents: {spread: false}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 50, hostname: "web{n}.b1.example.com"}
  - {at: 3m, do: enroll, on: b1, envoys: 50, hostname: "db{n}.b1.example.com"}
  - {at: 6m, do: enroll, on: b1, envoys: 50, hostname: "mail{n}.b1.example.com"}
  - {at: 10m, fault: restart, bolt: b1}
expect:
  - {at: 599s, expect: {agents_waiting: 0}}
  - {at: 11m, expect: {load_of: b1, since: 10m, busy: at least 50%, timeouts: at least 50}}
  - {within: 5m after heal, expect: {agents_waiting: 0}}
settle: 10m
