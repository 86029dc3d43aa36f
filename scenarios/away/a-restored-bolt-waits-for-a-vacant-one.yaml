name: a restored bolt waits for a vacant one
about: Only the disk of the drained bolt has a removal from after the backup. So it is missed, and a check says so.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: drain, on: b1, bolt: b2}
  - {at: 60s, fault: keep-image, bolt: b1, as: backup}
  - {at: 70s, do: take-out, on: b1, envoy: web2.b1.example.com}
  - {at: 80s, fault: stop, bolt: b2, until: 4m}
  - {at: 90s, fault: old-image, bolt: b1, image: backup, notice: true}
expect:
  - {at: 3m, expect: {on: b1, check: removals, is: warning}}
  - finally: {on: b1, serves: 1}
