name: a machine fails a run as it shuts down
about: The time of its reboot does not make that a lasting failure.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.*"]}, {rest: true, bake: 150s}]}}
  - {at: 150s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /srv/scenario/page, until: 162s}
  - {at: 162s, fault: agent-crash, envoys: web1.b1.example.com, until: 195s}
expect:
  - {finally: {on: b2, rollout: finished}}
