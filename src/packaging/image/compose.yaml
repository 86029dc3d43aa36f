# Three bolts on one host, licensed, founded and joined:
#
#   echo "VIGO_HOST=$(hostname -f)" >> .env
#   docker compose up -d
#   docker compose exec bolt1 vigocli spanner status
#
# VIGO_HOST is the name or IPv4 address at which agents and bolts reach this host; without it, only containers enroll.
# It is written once to server.yaml in each bolt's volume, and needed at every "up", so keep it in .env.
# The volume "keys" has the authority and the recovery key.
name: vigo

x-image: &image
  image: vigosrv:VERSION
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  # Containers do not see the host's /etc/hosts, which is often the only place that knows its name.
  extra_hosts: ["${VIGO_HOST:-host.docker.internal}:host-gateway"]

x-bolt: &bolt
  <<: *image
  restart: unless-stopped
  ulimits: { nofile: 65536 }
  depends_on:
    prepare: { condition: service_completed_successfully }
  healthcheck:
    test: [CMD, vigocli, spanner, status]
    interval: 10s
    start_period: 1m

services:
  prepare:
    <<: *image
    command: [three-bolts, prepare]
    environment: [VIGO_HOST]
    volumes: &all [keys:/srv/vigo, bolt1:/srv/bolt1, bolt2:/srv/bolt2, bolt3:/srv/bolt3]
  bolt1:
    <<: *bolt
    ports: ["1531:1531", "8441:8441"]
    volumes: [bolt1:/srv/vigo]
  bolt2:
    <<: *bolt
    ports: ["1532:1532", "8442:8442"]
    volumes: [bolt2:/srv/vigo]
  bolt3:
    <<: *bolt
    ports: ["1533:1533", "8443:8443"]
    volumes: [bolt3:/srv/vigo]
  join:
    <<: *image
    command: [three-bolts, join]
    volumes: *all
    depends_on:
      bolt1: { condition: service_healthy }
      bolt2: { condition: service_healthy }
      bolt3: { condition: service_healthy }

volumes:
  keys:
  bolt1:
  bolt2:
  bolt3:
