name: a new stream carries the state of a disk again
about: A bolt is looked at between the opening of a stream and its first message.
seed: 107000856
network: {between: 40ms..150ms}
catches: witness-forgets-break-at-start
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 20s, multicast: false, each: {b1: {segment: far}, b2: {segment: far}}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 45s, do: publish-crates, on: b3, says: before the damage, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 1m3s529ms, fault: disk-lose-tail, bolt: b1, last: 29s13ms, until: 1m3s549ms}
  - {at: 1m18s809ms, do: read-envoys, on: b3, limit: 2}
  - {at: 1m18s809ms, do: read-failures, on: b1}
  - {at: 1m18s809ms, do: read-runs, on: b1, machine: web3.b1.example.com, digits: 64, since: 1m1s475ms, limit: 5, pages: 12}
  - {at: 1m23s722ms, fault: resource-fails, envoys: web2.b1.example.com, until: 2m1s, resource: file /etc/scenario}
  - {at: 1m23s742ms, do: set-facts, envoys: "*", facts: {release: unknown}}
  - {at: 1m23s911ms, fault: new-tls-key, bolt: b2}
  - {at: 1m30s590ms, do: count-envoys, on: b3, vector: earlier}
  - {at: 1m37s13ms, do: show-run, on: b1, machine: web1.b3.example.com, number: 5}
  - {at: 1m40s369ms, fault: stream-corrupt, where: memory, share: 100%, from: b3, until: 1m55s609ms}
  - {at: 2m36s, do: repair, activate: false}
  - {at: 2m51s, do: repair, activate: false}
  - {at: 3m6s, do: repair, activate: false}
