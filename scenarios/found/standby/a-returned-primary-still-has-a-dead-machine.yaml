name: a returned primary still has a dead machine
about: >
  An ephemeral machine signs off at its first contact with the standby, which so gets no receipt to show. The primary
  returns with its record and gets the group back, which exceeds the token's count. That record gives way all the same.
catches: ended-machines-keep-a-group-overfull
seed: 83
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {tier1: 12s, standalone: true}, b1: {standalone: true, peers: {standby: b2, sync: none}}}}
settle: 4m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 4}
  - {at: 12s, do: make-token, on: b1, as: batch, hostnames: "web-{id}.batch.b1.example.com", uses: 2}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 4, hostname: "{id}"}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 1m14s877ms}
  - {at: 1m, fault: machines-scale, until: 5m14s, enrollment_token: group, rate: 2/m, killed: 10%}
  - {at: 1m8s, do: promote, on: b2}
  - {at: 1m9s, do: enroll, on: b2, hostname: late.b1.example.com}
  - {at: 1m30s, fault: crash, bolt: b1, until: 4m9s413ms}
  - {at: 3m36s614ms, fault: crash-at-effect, bolt: b2, number: 50, until: 4m48s53ms}
  - {at: 5m22s402ms, do: return, on: b1, bolt: b1}
  - {at: 5m24s402ms, do: rebalance, on: b2}
expect:
  - {finally: {on: b1, serves: 5}}
