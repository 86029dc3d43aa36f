name: two publishes in two regions are both told of their rival
about: A near bolt confirms each of them before the row of the other has crossed the line.
rules: [BO-105]
bolts:
  count: 4
  tier1: 5s
  checkin: 10s
  each: {b1: {segment: eu}, b2: {segment: eu}, b3: {segment: asia}, b4: {segment: asia}}
network: {latency: 1ms, between: 120ms}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, id: one, do: publish, on: b1, says: one}
  - {at: 60s, id: two, do: publish, on: b3, says: two}
expect:
  - {at: 61s, expect: {answer: one, is: [published], confirmed: false}}
  - {at: 61s, expect: {answer: two, is: [published], confirmed: false}}
  - {at: 90s, expect: {on: b1, rivals: 1}}
