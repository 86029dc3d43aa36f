name: a server renews its certificate, also under a wrong clock
about: >-
  A clock that is years ahead makes the server issue a certificate for that time. When the clock is right again, the
  certificate has not begun, and the server issues another. Its key stays, so nobody has to trust it anew.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, fault: certificate-ends, bolts: b3, after: 10s, renews: true}
  - {at: 30s, fault: clock-jump, bolt: b3, by: 1000d}
  - {at: 70s, fault: clock-jump, bolt: b3, by: -1000d}
expect:
  - {at: 28s, expect: {on: b3, check: certificate, is: ok}}
  - {at: 65s, expect: {on: b3, check: certificate, is: ok}}
  - {finally: {on: b3, check: certificate, is: ok}}
  - {finally: {that: every link is up}}
