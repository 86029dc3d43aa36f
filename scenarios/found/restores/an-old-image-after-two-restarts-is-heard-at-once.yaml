name: an old image after two restarts is heard at once
about: Its peers show it the heartbeats of two forgotten lives, and it has to jump above the later one.
bolts: {count: 3, tier1: 30s, tier2: 1m, checkin: 10s}
seed: 90301908
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, fault: keep-image, bolt: b3, as: early}
  - {at: 22s, fault: restart, bolt: b3}
  - {at: 26s, fault: restart, bolt: b3}
  - {at: 30s, fault: restart, bolt: b3}
  - {at: 33s, do: pin, on: b2, hostname: web.site1.example.org, to: b1}
  - {at: 36s, fault: old-image, bolt: b3, image: early}
  - {at: 53s, do: pin, on: b3, hostname: web.site1.example.org}
expect:
  - {at: 40s, expect: {noted: jump}}
