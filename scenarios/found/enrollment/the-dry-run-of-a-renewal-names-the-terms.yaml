name: the dry run of a renewal names the terms
about: The order itself has them in its new token, so the two answers rightly differ in that field.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.b1.example.com", uses: 100}
  - {at: 20s, do: renew-token, enrollment_token: group, on: b1, as: next, dry_run: first}
  - {at: 25s, fault: cloud-group, until: 1m, enrollment_token: next, size: 2, every: 2s, boot: 2s}
  - {at: 26s, do: publish, on: b1, says: hello}
expect:
  - {at: 55s, expect: {version: 1, at_least: 2}}
