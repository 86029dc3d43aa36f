# yaml-language-server: $schema=/usr/lib/vigosrv/docs/schemas/server.schema.json
#
# Without a section "spanner", this is a standalone server for up to 100 machines.
# Upgrades never change this file.
# For several servers that share one fleet: vigocli spanner prepare --help
# After a change: vigocli config validate && systemctl restart vigosrv
# The manual: /usr/share/doc/vigosrv/docs/README.md

server:
  # The name under which machines and other servers reach this one; auto is what hostname -f prints.
  hostname: auto
  # Keys, database and policy. Another folder must belong to the user vigosrv, and needs
  # RequiresMountsFor= below [Unit] and ReadWritePaths= below [Service] in: systemctl edit vigosrv
  data_dir: /srv/vigo
  # For agents and other servers. ":PORT" is all IPv4 addresses, and "[::]:PORT" is all of IPv4 and IPv6.
  grpc_listen: ":1530"
  # For vigocli, browsers, metrics and /bootstrap.
  api_listen: ":8443"

checkin:
  # How often agents ask for their policy.
  interval: 5m

# When doctor and the alerts warn: /usr/share/doc/vigosrv/docs/reference/checks.md
#checks:
#  offline_share: 5% # of the machines may be offline
#  backup_age: 36h # the last good backup may be this old

log:
  # From trace to fatal; read it with: journalctl -u vigosrv
  level: info
  # pretty or json
  format: pretty
