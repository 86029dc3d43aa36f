name: failures and new machines at another bolt, before the next heartbeat
about: A bolt whose copy of a fleet is too old to have a machine, or its failure, must ask before it says that there is none.
bolts: {count: 2, tier1: 5m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: publish, on: b1, says: one}
  - {at: 660s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 665s, id: shown, do: show-envoy, on: b1, machine: web1.b2.example.com}
  - {at: 670s, fault: resource-fails, envoys: "*", resource: file /etc/scenario}
  - {at: 700s, do: read-failures, on: b1}
expect:
  - {at: 670s, expect: {answer: shown, is: [envoy]}}
