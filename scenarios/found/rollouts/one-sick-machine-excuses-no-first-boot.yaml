name: one sick machine excuses no first boot
about: A version breaks every first boot, in a resource in which one of the eight older machines fails already. That says nothing about the base, so the rollout halts.
catches: one-machine-speaks-for-the-base
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 5s, do: publish, on: b1, says: good}
  - {at: 8s, do: make-token, on: b1, as: web, uses: 100, hostnames: "{id}.web.b1.example.com"}
  - {at: 10s, do: enroll-with, enrollment_token: web, hostname: "{id}"}
  - {at: 20s, fault: resource-fails, envoys: "*", resource: file /etc/scenario}
  - {at: 30s, do: enroll-with, enrollment_token: web, envoys: 7, hostname: "{id}"}
  - at: 150s
    do: publish
    on: b1
    says: bad
    harm: {does: fails, first_boot: true}
    plan: {waves: [{canaries: 1}, {rest: true, bake: 2m}]}
  - {at: 240s, do: enroll-with, enrollment_token: web, hostname: "{id}"}
  - {at: 330s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}"}
expect:
  - {finally: {on: b1, rollout: halted}}
