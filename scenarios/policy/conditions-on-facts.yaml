name: each machine applies what its facts choose
about: Resources have conditions on facts. The machines differ in their facts, and one changes them.
bolts: {count: 1, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: set-facts, envoys: web1.b1.example.com, facts: {system: ubuntu, release: "24.04"}}
  - {at: 30s, do: publish-crates, on: b1, says: choices, lines: [{match: "*", crates: [base, choices], port: 82}]}
  - {at: 60s, do: set-facts, envoys: web2.b1.example.com, facts: {reboot_due: true}}
expect:
  - {finally: {version: choices, exactly: 3}}
