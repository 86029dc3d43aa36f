name: two operators reassign one envoy
about: >-
  Two operators saw the same place and send the envoy to different bolts, at two bolts and at the same moment. One order
  is carried out; the other finds that the place has changed and changes nothing.
rules: [PL-13]
bolts: {count: 4, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 120s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3, id: first}
  - {at: 120s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b4, id: second}
expect:
  - finally: {answer: first, is: [reassigned]}
  - finally: {answer: second, is: [PLACEMENT_CHANGED]}
  - finally: {envoy: web1.b1.example.com, served_by: b3}
