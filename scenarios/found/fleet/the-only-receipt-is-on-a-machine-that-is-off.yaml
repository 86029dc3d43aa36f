name: the only receipt of an adoption is on a machine that is off
about: The adopter has lost its disk, so nobody can prove the move to the former bolt, which goes on counting the machine.
seed: 32090
bolts: {count: 2, tier1: 10s, tier2: 1m, checkin: 10s, each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m7s246ms, fault: crash, bolt: b1, until: 1m57s343ms}
  - {at: 1m40s587ms, do: takeover, on: b2, bolt: b1}
  - {at: 1m49s656ms, do: make-token, on: b2, as: t14x110656, hostnames: web1.b1.example.com, uses: 5, ttl: 1m, dry_run: first}
  - {at: 1m50s666ms, do: enroll-with, enrollment_token: t14x110656, hostname: web1.b1.example.com, via: b2, reinstalled: true}
  - {at: 2m2s282ms, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 2m8s339ms, fault: lose-disk, bolt: b2, until: 2m38s758ms}
  - {at: 4m20s, do: repair, activate: true}
  - {at: 4m35s, do: repair, activate: true}
  - {at: 4m50s, do: repair, activate: true}
