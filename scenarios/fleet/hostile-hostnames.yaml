name: hostile hostnames
about: >-
  Agents want in with a token for everything and with names that are a script, escape codes, a path, a wildcard, 300
  characters or look-alikes. Each is told HOSTNAME_INVALID, nothing of it is on record, and the agents beside them come in.
bolts: {count: 2, tier1: 5s, checkin: 10s, patterns: ["*.{name}.example.com"]}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "<script>alert(1)</script>.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "\e[2J\e]0;owned\a.b1.example.com"}
  - {at: 10s, do: enroll, on: b2, token_for: "*", hostname: "web\n1.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "../../etc/passwd.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "..b1.example.com"}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "%00.b1.example.com"}
  - {at: 10s, do: enroll, on: b2, token_for: "*", hostname: "*.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, token_for: "*", hostname: "wеb.b1.example.com"}
  - at: 10s
    do: enroll
    on: b1
    token_for: "*"
    hostname: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.example.com"
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
expect:
  - finally: {envoy: "<script>alert(1)</script>.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "\e[2J\e]0;owned\a.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "web\n1.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "../../etc/passwd.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "..b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "%00.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "*.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {envoy: "wеb.b1.example.com", refused: [HOSTNAME_INVALID]}
  - finally: {on: b1, counts: {envoys: 3}}
settle: 2m
