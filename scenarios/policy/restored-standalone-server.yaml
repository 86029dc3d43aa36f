name: a restored standalone server is behind its machines
about: >-
  Machines keep the version that was published after the backup. Publishing the policy of the backup once more is the
  order to go back to it.
rules: [PO-103]
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 5s, do: publish, on: b1, says: first}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: keep-image, bolt: b1, as: backup}
  - {at: 50s, do: publish, on: b1, says: second}
  - {at: 51s, do: publish, on: b1, says: third}
  - {at: 80s, fault: old-image, bolt: b1, image: backup}
  - {at: 150s, do: publish, on: b1, says: first}
expect:
  - {at: 149s, expect: {on: b1, machines_ahead: 2}}
  - {at: 149s, expect: {envoy: web1.b1.example.com, applied: third}}
  - {finally: {on: b1, machines_ahead: 0}}
  - {finally: {envoy: web1.b1.example.com, applied: first}}
settle: 60s
