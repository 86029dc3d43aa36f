name: an unknown fact is not written
about: A machine without a default route fails the file that prints its address, and gets it once it has a route.
bolts: {count: 1, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: set-facts, envoys: web1.b1.example.com, facts: {address: unknown}}
  - {at: 30s, do: publish, on: b1, stacks: listen}
  - {at: 90s, do: set-facts, envoys: web1.b1.example.com, facts: {address: 192.0.2.7}}
expect:
  - {at: 80s, expect: {envoy: web1.b1.example.com, lacks: file /etc/app.conf}}
  - {at: 80s, expect: {envoy: web1.b1.example.com, has: file /etc/metrics.conf, contains: 127.0.0.1}}
  - {at: 80s, expect: {envoy: web1.b1.example.com, status: degraded}}
  - {at: 80s, expect: {envoy: web2.b1.example.com, status: converged}}
  - finally: {envoy: web1.b1.example.com, has: file /etc/app.conf, content: "listen = 192.0.2.7\n"}
