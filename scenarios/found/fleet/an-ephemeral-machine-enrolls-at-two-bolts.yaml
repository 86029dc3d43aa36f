name: an ephemeral machine enrolls at two bolts
about: It never takes the answer of the substitute, which forgets it once the other bolt lists it.
seed: 780000496
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b2.example.com", uses: 100}
  - {at: 1m, fault: machines-scale, until: 3m33s, enrollment_token: group, rate: 6/m, killed: 10%}
  - {at: 1m51s946ms, fault: stream-corrupt, where: memory, share: 100%, to: b2, until: 2m56s695ms}
  - {at: 3m31s297ms, fault: agent-clone, envoys: "*", until: 3m33s}
  - {at: 4m8s, do: repair, activate: true}
  - {at: 4m23s, do: repair, activate: true}
  - {at: 4m38s, do: repair, activate: true}
expect:
  - {finally: {on: b1, check: fleet, is: warning}}
exercise: [repair, list]
