name: a former standby enrolls after a restart
about: It still keeps the copy of a primary that has left with a successor, and must count the uses of tokens there before it lets anybody in.

bolts: {count: 4, each: {b1: {peers: {standby: b2}}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, do: leave, bolt: b1, successor: b4}
  - {at: 70s, do: admit, bolts: b4, by: b2}
  - {at: 90s, fault: stop, bolt: b1}
  - {at: 2m, fault: restart, bolt: b2}
  - {at: 3m, do: enroll-hosts, on: b2, hostnames: [web1.b2.example.com]}
expect:
  - {at: 4m, expect: {on: b2, counted: 1}}
