name: the token of an image ends
about: >-
  Four weeks pass. The bolt warns of the enrollment tokens that it made for many machines and a month, also after a
  restart, until one is revoked and the other replaced. It never warns of a token for one machine, or for a week.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b1, as: web, hostnames: "web*", uses: 100, ttl: 30d}
  - {at: 11s, do: make-token, on: b1, as: db, hostnames: "db*", uses: 100, ttl: 30d}
  - {at: 12s, do: make-token, on: b1, as: single, hostnames: "mail*", ttl: 30d}
  - {at: 40s, fault: clock-jump, bolt: b1, by: 22d}
  - {at: 40s, fault: clock-jump, bolt: b2, by: 22d}
  - {at: 80s, do: make-token, on: b1, as: rack, hostnames: "rack*", uses: 100, ttl: 7d}
  - {at: 120s, fault: clock-jump, bolt: b1, by: 6d}
  - {at: 120s, fault: clock-jump, bolt: b2, by: 6d}
  - {at: 180s, fault: restart, bolt: b1}
  - {at: 240s, do: revoke-token, on: b1, enrollment_token: db}
  - {at: 300s, do: make-token, on: b1, as: newer, hostnames: "web*", uses: 100, ttl: 30d}
settle: 5m
