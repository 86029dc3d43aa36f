name: new machines fall back
about: A version breaks first boots. The machine that shows this halts the rollout and gets the base, although an older one fails in the same resource.
catches: failed-boot-keeps-candidate
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, says: good}
  - {at: 2s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 3s, do: enroll-with, enrollment_token: web, envoys: 8, hostname: "{id}"}
  - {at: 20s, fault: resource-fails, envoys: "{id}.web.b1.example.com", resource: file /etc/scenario}
  - at: 1m
    do: publish
    on: b1
    says: bad
    harm: {does: fails, first_boot: true}
    plan: {waves: [{canaries: 1}, {rest: true, bake: 2m}]}
  - {at: 150s, do: enroll-with, enrollment_token: web, hostname: "{id}"}
expect:
  - {finally: {on: b1, rollout: halted}}
settle: 5m
