name: a server gets a certificate under another key
about: Its peers and its agents accept it under the new pin, because it proves the key of its bolt.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 25s, fault: new-tls-key, bolt: b2}
  - {at: 35s, do: publish, on: b1, says: one}
expect:
  - {finally: {envoy: web1.b2.example.com, applied: one}}
  - {finally: {that: every link is up}}
