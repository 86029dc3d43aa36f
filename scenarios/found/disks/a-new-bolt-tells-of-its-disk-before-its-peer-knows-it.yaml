name: a new bolt tells of its disk before its peer knows it
about: The peer drops that report, so the bolt repeats it once the peer has spoken.

seed: 124000258
catches: missed-removals-not-fetched
bolts: {count: 4, tier1: 5s, tier2: 10s, checkin: 10s, tiny: [roster-page, fleet-page, copy-page, envoy-page, exchanges], each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m23ms, fault: slow, bolt: b2, speed: 0.01%, until: 1m16s41ms}
  - {at: 1m250ms, do: admit, bolts: b4, by: b2}
  - {at: 1m1s384ms, fault: partition, groups: [[b1, b3], [b2, b4]], until: 1m32s217ms}
  - {at: 1m5s392ms, do: admit, bolts: b3, by: b1}
  - {at: 1m5s441ms, fault: slow, bolt: b3, speed: 0.01%, until: 1m51s}
  - {at: 1m17s819ms, fault: slow, bolt: b2, speed: 0.1%, until: 1m51s}
  - {at: 2m26s, do: repair, activate: false}
  - {at: 2m41s, do: repair, activate: false}
  - {at: 2m56s, do: repair, activate: false}
