name: a refused reload installs no license
about: >-
  server.yaml has patterns that overlap, so the reload that brings a smaller license is refused. The bolt goes on
  enrolling machines by the license that it has.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {nodes: 20, license_mode: aggregate}}}
settle: 1m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: claim, bolt: b1, patterns: ["*.example.com"]}
  - {at: 25s, id: smaller, do: install-license, bolt: b1, alone: true, nodes: 2}
  - {at: 60s, do: enroll, on: b1, hostname: late.b1.example.com}
expect:
  - {finally: {answer: smaller, is: [PATTERN_OVERLAP]}}
  - {finally: {envoy: late.b1.example.com, served_by: b1}}
