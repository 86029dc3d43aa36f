# Installs and removes the agent (PK-10).

# Where /bootstrap may have installed an agent.
prefixes() {
  echo /opt/vigo
  grep -hs '^ExecStart=' "$units/vigo.service.before-package" | sed -n 's|^ExecStart="\(.*\)/bin/vigo".*|\1|p'
}

# A link stays, for timers and scripts.
remove_bootstrapped() {
  prefixes | while read -r prefix; do
    if [ ! -L "$prefix/bin/vigo" ] && grep -qsF "$prefix/current/" "$prefix/bin/vigo"; then
      ln -sfn /usr/bin/vigo "$prefix/bin/vigo"
      find "$prefix/releases" -mindepth 1 -maxdepth 1 -regextype egrep -regex '.*/\.?[0-9a-f]{64}(\.part)?' \
        -exec rm -rf {} +
      rm -f "$prefix/current" "$prefix/.lock"
      rmdir --ignore-fail-on-non-empty "$prefix/releases"
    fi
  done
}

# Only this step can tell an upgrade from an installation after a removal, which has stopped the agent.
upgrading=/run/vigo.upgrading

preinst() {
  if [ "$1" = upgrade ]; then touch "$upgrading"; else rm -f "$upgrading"; fi
}

postinst() {
  [ -e /var/lib/vigo ] || install -d -m 0700 /var/lib/vigo
  # cloud-init may have made the folder for the token file, open to all.
  [ ! -e /var/lib/vigo/enroll.conf ] || chmod 0700 /var/lib/vigo
  adopt_units agent
  adopt_links vigo
  enable_unit
  if process=$(stray_process '(vigo(\.mjs)?|agent/main\.js) run '); then
    echo "vigo: not started, because process $process is an agent. Stop that process, then run systemctl start vigo"
  elif [ -e "$upgrading" ]; then
    restart_units try-restart
  else
    restart_units restart
  fi
  rm -f "$upgrading"
  remove_bootstrapped
  if [ -z "$(own_units)" ] && [ ! -e /var/lib/vigo/enroll.conf ] && [ ! -e /var/lib/vigo/place ]; then
    echo "vigo: this machine is not enrolled. Next: vigo enroll && systemctl start vigo"
  fi
}

prerm() {
  [ "$1" != remove ] || stop_units
}

postrm() {
  case "$1" in
    remove)
      drop_links /usr/local/bin/vigo
      prefixes | while read -r prefix; do drop_links "$prefix/bin/vigo"; done
      rmdir /opt/vigo/bin /opt/vigo 2>/dev/null || true
      ;;
    purge)
      purge_units
      if own_units | grep -qx vigo.service; then
        rm -f "$units/vigo.service" "$units/vigo.service.before-package" "$units/vigo.path"
      fi
      if [ -f "$units/vigo.service" ] || [ -e /opt/vigo/current ] || [ -e /usr/local/bin/vigo ]; then
        echo "vigo: another agent is installed, so /var/lib/vigo stays"
      else
        rm -rf /var/lib/vigo || true
      fi
      ;;
  esac
  if has_systemd; then systemctl daemon-reload; fi
}
