name: a second revert halts it
about: The version makes one machine unhealthy half a minute after each try.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enrol, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 1}]}
  - {at: 1m, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 2}], plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 1m}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 2;, shows_in: health site, after: 30s}}
expect:
  - {at: 2m, expect: {on: b2, rollout: running}}
  - {finally: {on: b2, rollout: halted, wave: 1}}
  - {finally: {harmed: false}}
