name: a failure stays on a resource that the next version drops
about: The harm of one version sets in under the next, which no longer has that file. No run shows it, so nothing halts.
seed: 13
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 100, hostname: "web{n}.b1.example.com"}
  - at: 55s736ms
    do: publish-crates
    on: b1
    says: ports
    lines:
      - {match: web1.b1.example.com, port: 8002, crates: [web]}
      - {match: web14.b1.example.com, port: 8002, crates: [web]}
      - {match: web19.b1.example.com, port: 8002, crates: [web]}
      - {match: "*", port: 8002, crates: [web]}
    edition: 2
    plan: {waves: [{canaries: 1}, {share: 10%}, rest]}
    harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 1m7s500ms}
  - {at: 1m30s452ms, do: publish, on: b1, says: files, files: [{name: small, size: 600B, count: 2}], staged: true}
expect:
  - {at: 219s, expect: {harmed: fails, at_least: 1}}
  - {never: {on: b1, rollout: halted}}
