# vigosim sweep scenarios/sweeps/spread.yaml --set loss=0%,5%,20%,40% --set bolts=3,5,12
name: the spread of writes under loss
about: Two or more bolts form a spanner, and then lose a steady share of their packets. Two of them publish and pin in turn. The writes are 47 seconds apart, so that each meets another phase of the heartbeats.
bolts: {count: 5}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 100s, fault: loss, share: 5%}
  - {at: 120s, do: publish, on: b1, says: v1}
  - {at: 167s, do: pin, on: b2, hostname: h2.example.org, to: b1}
  - {at: 214s, do: publish, on: b1, says: v3}
  - {at: 261s, do: pin, on: b2, hostname: h4.example.org, to: b1}
  - {at: 308s, do: publish, on: b1, says: v5}
  - {at: 355s, do: pin, on: b2, hostname: h6.example.org, to: b1}
  - {at: 402s, do: publish, on: b1, says: v7}
  - {at: 449s, do: pin, on: b2, hostname: h8.example.org, to: b1}
settle: 151s
