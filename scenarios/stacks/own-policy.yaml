name: one's own policy on simulated machines
about: >-
  The folder v1 has crates with a template, variables, a file and a secret. Each machine ends with what its line gives it,
  also after somebody has edited it, and after a package could not be installed for a while.
bolts: {count: 2, tier1: 5s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: enroll, on: b2, hostname: db1.b2.example.com}
  - {at: 20s, fault: resource-fails, envoys: web2.b1.example.com, resource: package nginx, until: 100s}
  - {at: 30s, do: publish, on: b1, stacks: v1}
  - {at: 120s, do: edit, envoys: "db*", resource: file /etc/nftables.conf}
expect:
  - {at: 90s, expect: {envoy: web2.b1.example.com, lacks: file /etc/nginx/conf.d/tls.conf}}
  - finally: {on: b2, gives: v1}
  - finally: {version: v1}
  - finally: {envoys: "web*", has: file /etc/nginx/conf.d/tls.conf, content: "ssl_session_cache shared:TLS:10m;\n"}
  - finally: {envoys: "web*", has: service nginx, fields: {running: true}}
  - finally: {envoy: db1.b2.example.com, has: file /etc/nftables.conf, contains: "# For db1.b2.example.com"}
  - finally: {has: file /etc/nftables.conf, contains: tcp dport 5432, exactly: 1}
  - always: {envoys: "web*", has: file /etc/db.pass, exactly: 0}
settle: 3m
