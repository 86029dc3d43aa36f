name: a relayed beacon that waits out a pause
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 93001962
catches: runs-of-one-moment-merged
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 1, hostname: "web{n}.b5.example.com"}
  - {at: 1m, fault: loss, share: 37%, until: 1m54s397ms}
  - {at: 1m2s, fault: partition, groups: [[b1, b2, b3], [b4, b5]], until: 2m25s363ms}
  - {at: 1m2s121ms, do: publish, on: b5, says: at 1m2s121ms}
  - {at: 1m4s121ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 1m57s252ms}
  - {at: 1m5s202ms, fault: pause, bolt: b1, until: 1m41s81ms}
  - {at: 1m24s202ms, do: compare-answers, on: b1, source: local}
  - {at: 1m37s202ms, fault: restart, bolt: b3}
  - {at: 1m37s370ms, do: rollback, on: b1, version: "1", push: true}
  - {at: 1m38s158ms, fault: crash-at-effect, bolt: b2, number: 169, until: 2m39s328ms}
  - {at: 1m41s158ms, fault: partition, groups: [[b1, b5], [b2, b3, b4]], until: 2m30s501ms}
  - {at: 1m47s158ms, do: compare-answers, on: b2, source: fanout}
  - {at: 2m33s158ms, fault: clock-jump, bolt: b1, by: 5s}
  - {at: 2m46s158ms, do: publish, on: b3, says: at 2m46s158ms}
  - {at: 2m51s158ms, fault: partition, groups: [[b3, b5], [b1, b2, b4]], until: 4m13s541ms}
  - {at: 2m51s542ms, do: compare-answers, on: b1, source: local}
  - {at: 2m52s813ms, do: edit, envoys: "*"}
  - {at: 3m28s813ms, do: edit, envoys: "*"}
  - {at: 4m51s813ms, fault: partition, groups: [[b1, b3, b4, b5], [b2]], until: 6m702ms}
  - {at: 4m59s813ms, do: push, on: b1, envoys: "*"}
  - {at: 4m59s835ms, do: publish, on: b2, says: at 4m59s835ms}
  - {at: 5m10s835ms, fault: partition, groups: [[b2, b3, b4, b5], [b1]], until: 6m25s519ms}
  - {at: 6m9s835ms, do: rollback, on: b5, version: "2", push: true}
  - {at: 6m34s835ms, do: edit, envoys: "*"}
  - {at: 6m36s40ms, do: compare-answers, on: b2, source: fanout}
  - {at: 6m39s40ms, fault: disk-full, bolt: b2, until: 7m13s}
  - {at: 6m52s40ms, fault: loss, share: 35%, until: 7m13s}
  - {at: 7m40ms, do: publish, on: b5, says: at 7m40ms}
