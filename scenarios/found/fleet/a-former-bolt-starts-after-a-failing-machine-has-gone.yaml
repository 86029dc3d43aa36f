name: a former bolt starts after a failing machine has gone
about: >-
  For a moment it lists the machine as online. That does not end the warning of the bolt that had taken the machine over.
bolts: {count: 2, tier1: 2s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.b2.example.com", uses: 6}
  - {at: 14s, fault: cloud-group, until: 3m, enrollment_token: group, size: 2, every: 2s, boot: 2s}
  - {at: 24s, do: publish, on: b1, says: hello}
  - {at: 45s, fault: crash, bolt: b2, until: 2m30s}
  - {at: 56s, do: takeover, on: b1, bolt: b2}
  - {at: 90s, fault: resource-fails, envoys: "*", until: 2m20s, resource: file /etc/scenario}
  - {at: 2m, fault: cloud-resize, enrollment_token: group, size: 0}
expect:
  - {at: 4m, expect: {on: b1, check: failed machines, is: warning}}
