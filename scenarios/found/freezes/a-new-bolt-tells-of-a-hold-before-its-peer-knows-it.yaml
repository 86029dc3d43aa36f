name: a new bolt tells of a hold before its peer knows it
about: The peer is still storing the admission, and refuses the news. The bolt repeats it once the peer has spoken.

seed: 1
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, fault: partition, groups: [[b1, b3], [b2]], until: 1m30s}
  - {at: 25s, do: admit, bolts: [b3], by: b1}
  - {at: 40s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 50s, do: vigo-hold, envoys: "*", for: 1h}
  - {at: 1m29s, fault: disk-slow, bolt: b2, by: 15s, until: 2m}
