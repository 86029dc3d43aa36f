name: a halted version has the number of its base
about: Two bolts publish at once. The base has nothing for the group, so a new machine rightly gets no policy after the halt.
seed: 100100007
network: {latency: 50us..100us}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b1, as: app, hostnames: "app-{id}.cloud.b3.example.com", uses: 4}
  - {at: 14s, fault: cloud-group, until: 2m12s, enrollment_token: app, size: 3, every: 2s, boot: 20s, unhealthy: 4s}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 36s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario, until: 2m12s}
  - {at: 1m, do: publish-crates, on: b3, says: at 1m, lines: [], without: [service nginx, package curl, "symlink /opt/port-{{ port }}"], edition: 2}
  - {at: 1m, do: publish-crates, lines: [{match: "*", crates: [web, checks]}], on: b2, says: in the cloud at 1m, plan: {waves: [{match: [app-*]}, rest]}, harm: {does: gets-replaced, after: 20s, signs_off: true, machines: 25%}}
  - {at: 2m12s, do: publish-crates, lines: [{match: "*", crates: [web, checks]}], on: b2, says: before the cloud, now: true}
expect:
  - {at: 19s, expect: {noted: joined}}
