name: a firewall rule cuts machines off from the rollback
about: >-
  Version 2 drops what the databases send. Published without a plan, it makes them fall silent before they can report it,
  and the rollback never reaches them. One is back after somebody has opened its firewall at the console.
bolts: {count: 2, tier1: 5s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "db{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, stacks: v1}
  - {at: 60s, do: publish, on: b1, stacks: v3, harm: {does: cuts-off, resource: file /etc/nftables.conf}}
  - {at: 180s, do: rollback, on: b1, version: 1}
  # The agent would put the rule back at its next run, so it is stopped meanwhile; after a start it asks first.
  - {at: 240s, fault: agent-crash, envoys: db1.b2.example.com, until: 250s}
  - {at: 245s, do: edit, envoys: db1.b2.example.com, resource: file /etc/nftables.conf}
expect:
  - {at: 170s, expect: {on: b2, counts: {offline: 2}}}
  - {at: 230s, expect: {envoys: "db*", version: v3}}
  - never: {envoys: "web*", harmed: true, at_least: 1}
  - finally: {envoy: db1.b2.example.com, version: v1}
  - finally: {envoy: db2.b2.example.com, harmed: cuts-off}
  - finally: {on: b2, counts: {offline: 1}}
settle: 3m
