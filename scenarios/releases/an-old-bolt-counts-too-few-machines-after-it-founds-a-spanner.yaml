name: an old bolt counts too few machines after it founds a spanner
about: >-
  It gives each machine a new placement, and leaves the machine out of the count until that is confirmed.
seed: 142002759
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: true}}}
settle: 2m50s
steps:
  - {at: 30s, do: enrol, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 1m3s982ms, do: enrol, on: b1, envoys: 3, hostname: "at63982-{n}.b1.example.com"}
  - {at: 1m26s205ms, fault: delay, by: 200ms..2s, until: 2m22s898ms}
  - {at: 1m34s102ms, do: push, on: b1, envoys: "*"}
  - {at: 2m15s919ms, do: grow, bolt: b1}
  - {at: 2m16s419ms, do: found, on: b1}
  - {at: 2m18s700ms, do: drain-status, on: b1, bolt: b1}
  - {at: 2m58s, do: repair, activate: true}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}
expect:
  - {finally: {bolt: b1, is: member}}
  - {finally: {on: b1, serves: 9}}
