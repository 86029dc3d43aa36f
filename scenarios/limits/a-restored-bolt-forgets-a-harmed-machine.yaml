name: a restored bolt forgets a harmed machine
about: A snapshot leaves no notice, so the bolt takes the machine for switched off, and the wave passes.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, fault: keep-image, bolt: b2, as: before}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, {match: [web1.b2.example.com]}, rest], bake: 30s, guard: 1h}, harm: {does: cuts-off, envoys: web1.b2.example.com}}
  - {at: 130s, fault: old-image, bolt: b2, image: before}
