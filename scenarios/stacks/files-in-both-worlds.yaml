name: a policy that only writes files
about: The folder pages has no package, service or command, so vigosim real plays it too.
bolts: {count: 1, checkin: 5s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, stacks: pages}
  - {at: 2s, do: enroll-hosts, on: b1, hostnames: [web.b1.example.com, db.b1.example.com]}
expect:
  - finally: {on: b1, gives: pages}
  - finally: {envoy: web.b1.example.com, has: file /srv/www/index.html, content: "<h1>WELCOME to web.b1.example.com</h1>\n"}
  - finally: {has: file /srv/www/robots.txt, contains: User-agent, exactly: 1}
  - at: 4s
    expect: {envoy: db.b1.example.com, lacks: directory /srv/www}
settle: 1m
