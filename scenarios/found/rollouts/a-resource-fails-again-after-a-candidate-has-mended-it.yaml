name: a resource fails again after a candidate has mended it
about: It failed on the base, but has run well since. So its failure on the next candidate is new, and halts that.
bolts: {count: 1, checkin: 5s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 1s, do: publish, on: b1, says: base}
  - {at: 2s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 10s, until: 40s, fault: resource-fails, envoys: "web*", resource: file /etc/scenario}
  - {at: 40s, do: publish, on: b1, says: mended, plan: {waves: [rest], bake: 1m}}
  - {at: 60s, do: publish, on: b1, says: broken, plan: {waves: [rest], bake: 1m}}
  - {at: 70s, fault: resource-fails, envoys: "web*", resource: file /etc/scenario}
expect:
  - {finally: {on: b1, rollout: halted}}
