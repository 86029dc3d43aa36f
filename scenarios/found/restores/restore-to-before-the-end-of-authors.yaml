name: a bolt is restored to before authors were turned off
about: One machine checks no signatures any more and one never did, so the bolt itself has to keep them from going back to the last release.
catches: restored-bolt-keeps-old-status
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, do: publish, on: b1, says: before the authors}
  - {at: 25s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 50s, fault: keep-image, bolt: b1, as: signed}
  - {at: 52s, do: set-authors, on: b1, keys: [], need: 0}
  - {at: 54s, do: publish, on: b1, says: after the authors}
  - {at: 60s, do: enroll, on: b1, hostname: web2.b1.example.com}
  - {at: 90s, fault: isolate, bolts: b1, until: 240s}
  - {at: 91s, fault: old-image, bolt: b1, image: signed}
