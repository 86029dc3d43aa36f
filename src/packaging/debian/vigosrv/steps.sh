# Installs and removes the server (PK-10).
data=/srv/vigo
config=/etc/vigo/server.yaml
timer=vigosrv-backup.timer
backups=/var/backups/vigo

make_user() {
  getent group vigosrv >/dev/null || groupadd --system vigosrv
  getent passwd vigosrv >/dev/null ||
    useradd --system --gid vigosrv --home-dir "$data" --shell /usr/sbin/nologin --comment "Vigo Spanner" vigosrv
}

# Prints why the packaged unit would not be this machine's server.
other_server() {
  if process=$(stray_process 'vigosrv(\.mjs)? '); then
    echo "process $process is a server that was started outside systemd"
  elif [ -e "$data/secrets" ] && [ "$(stat -c %U "$data/secrets")" != vigosrv ]; then
    echo "$data holds a server of the user $(stat -c %U "$data/secrets")"
  else
    return 1
  fi
}

# Only a new server takes IPv6. One that has run here before may have a firewall that covers only IPv4.
write_config() {
  install -m 0644 /usr/share/vigosrv/server.yaml "$config"
  if [ ! -e "$data/secrets" ] && grep -qs . /proc/net/if_inet6; then sed -i 's/_listen: ":/_listen: "[::]:/' "$config"; fi
}

set_up() {
  mkdir -p /etc/vigo
  if why=$(other_server); then
    echo "vigosrv: not started, because $why. Next: stop that server, copy its server.yaml to $config, and run:"
    echo "  chown -R vigosrv: $data/ && systemctl enable --now vigosrv"
    return
  fi
  # No conffile: dpkg would ask about the one that an earlier installation has left.
  [ -e "$config" ] || write_config
  if [ ! -e "$data/secrets" ]; then
    install -d -m 0700 "$data"
    for folder in license stacks; do [ -e "$data/$folder" ] || mkdir -m 0700 "$data/$folder"; done
    chown -R vigosrv: "$data/"
  fi
  enable_unit
  echo "vigosrv: the server's settings are in $config. To check the server, run vigocli doctor"
}

# Unless the admin has disabled it. Its service does nothing until there is a passphrase.
enable_timer() {
  if deb-systemd-helper --quiet was-enabled "$timer"; then deb-systemd-helper enable "$timer" >/dev/null; fi
  [ -e "$backups" ] || [ -L "$backups" ] || install -d -m 0700 "$backups"
}

postinst() {
  make_user
  if [ "$1" = configure ] && [ -z "$2" ]; then
    adopt_units server
    adopt_links vigosrv vigocli vigolicense vigosim
    [ -n "$(own_units)" ] || set_up
  fi
  enable_timer
  restart_units restart
  if has_systemd; then deb-systemd-invoke start "$timer" >/dev/null || true; fi
}

prerm() {
  if [ "$1" = remove ] && has_systemd; then
    deb-systemd-invoke stop "$timer" vigosrv-backup.service >/dev/null || true
    stop_units
  fi
  find /usr/lib/vigosrv -name '*.cjs.cache' -delete || true
}

postrm() {
  case "$1" in
    remove) for program in vigosrv vigocli vigolicense vigosim; do drop_links "/usr/local/bin/$program"; done ;;
    purge)
      purge_units
      deb-systemd-helper purge "$timer" >/dev/null || true
      rm -f "/var/lib/systemd/timers/stamp-$timer"
      rmdir "$backups" 2>/dev/null || [ ! -d "$backups" ] || echo "vigosrv: $backups stays, and so does its passphrase"
      # A server that was installed in another way since the removal still reads it.
      if [ ! -f "$units/vigosrv.service" ] || [ -n "$(own_units)" ]; then rm -f "$config"; fi
      rmdir /etc/vigo 2>/dev/null || true
      [ ! -d "$data" ] || echo "vigosrv: $data stays, with keys and database, and so does the user vigosrv"
      ;;
  esac
  if has_systemd; then systemctl daemon-reload; fi
}
