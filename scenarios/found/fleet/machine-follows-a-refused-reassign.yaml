name: a machine that has lost its bolt follows the offer of a refused reassign
about: The target has the offer when the disk of the source fills. Then the source dies, and the target cannot know that the hand-over failed.
rules: [PL-10]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 29s, fault: disk-slow, bolt: b2, by: 300ms, until: 32s}
  - {at: 30s, id: move, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 30100ms, fault: disk-full, bolt: b1, until: 35s}
  - {at: 33s, fault: crash, bolt: b1, until: 90s}
settle: 2m
expect:
  - {finally: {answer: move, is: [STORAGE_READONLY]}}
  - {finally: {on: b2, serves: 1}}
