name: a founder with a past goes back
about: >-
  The founder has kept its versions from before the founding. A bolt of the last release follows a rollback to one of
  them. The founder goes back and is upgraded again, and still has the others.
rules: [PO-131]
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}, b2: {release: 0.7.0}}}
settle: 2m
steps:
  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish, on: b1, says: first, files: {size: 1KiB}}
  - {at: 15s, do: publish, on: b1, says: second}
  - {at: 20s, do: publish, on: b1, says: third}
  - {at: 30s, do: grow, bolt: b1}
  - {at: 40s, do: found, on: b1}
  - {at: 41s, do: admit, bolts: b2, by: b1}
  - {at: 50s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 70s, do: rollback, on: b1, version: 1}
  - {at: 100s, do: downgrade, bolts: b1}
  - {at: 130s, do: publish, on: b1, says: by the last release}
  - {at: 160s, do: upgrade, bolts: b1}
  - {at: 190s, do: rollback, on: b1, version: 2}
expect:
  - {at: 99s, expect: {envoy: web1.b2.example.com, applied: first}}
  - {at: 129s, expect: {on: b1, gives: first}}
  - {finally: {envoy: web1.b1.example.com, applied: second}}
  - {finally: {envoy: web1.b2.example.com, applied: second}}
