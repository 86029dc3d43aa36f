name: machines that were off or failing before hold nothing up
about: One machine is off for good and one fails on every version. Neither becomes a canary or halts the rollout.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, fault: agent-crash, envoys: web1.b1.example.com}
  - {at: 40s, fault: resource-fails, envoys: web1.b2.example.com, resource: file /srv/scenario/page}
  - {at: 2m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, {match: ["web1.*"]}, rest]}}
expect:
  - {never: {on: b2, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {version: new, exactly: 11}}
