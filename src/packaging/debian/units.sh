# What both packages do with units and with earlier installations. $name is package, program and unit.
umask 022
units=/etc/systemd/system

has_systemd() {
  [ -d /run/systemd/system ]
}

# The admin's unit files and drop-ins that have a line like $1.
unit_files() {
  for file in "$units"/*.service "$units"/*.service.d/*.conf; do
    if grep -Eqs "$1" "$file"; then echo "$file"; fi
  done
}

# The admin's units that start the packaged program.
own_units() {
  unit_files "^ExecStart=/usr/bin/$name( |\$)" | sed -E 's|\.d/.*||; s|.*/||' | sort -u
}

# Those, with instances in the place of templates, and the packaged one.
all_units() {
  for unit in $(own_units) "$name.service"; do
    case "$unit" in
      *@.service) systemctl list-units --all --plain --no-legend "${unit%.service}*" | cut -d' ' -f1 ;;
      *) echo "$unit" ;;
    esac
  done | sort -u
}

# Has units of a checkout, of npm and of /bootstrap start the packaged program; $1 is its folder in the sources.
adopt_units() {
  starter='([^ ]*env +)?([^ ]*(node|nodejs|npx)( +-[^ ]+)* +)?'
  program="($name(\\.mjs)?|\\.build/(run/)?src/(programs/)?$1/main\\.js)"
  start="^ExecStart=$starter(\"[^\"]*/$program\"|([^ \"]*/)?$program)( |\$)"
  for file in $(unit_files "$start"); do
    if grep -Eq "^ExecStart=/usr/bin/$name( |\$)" "$file"; then continue; fi
    sed -E -i.before-package -e "s#$start#ExecStart=/usr/bin/$name #" \
      -e 's#^ExecReload=[^;'\''"]* config reload #ExecReload=/usr/bin/vigocli config reload #' \
      -e "/^\\[Unit\\]/a ConditionFileIsExecutable=/usr/bin/$name" "$file"
    echo "$name: $file now starts /usr/bin/$name; the former text is in $file.before-package"
  done
}

# Links in /usr/local/bin come first in PATH, and cron jobs name them.
adopt_links() {
  for program; do
    if [ -L "/usr/local/bin/$program" ]; then
      ln -sfn "/usr/bin/$program" "/usr/local/bin/$program"
    elif [ -e "/usr/local/bin/$program" ]; then
      echo "$name: /usr/local/bin/$program hides the packaged program; remove it"
    fi
  done
}

drop_links() {
  for link; do
    if [ "$(readlink "$link")" = "/usr/bin/${link##*/}" ]; then rm "$link"; fi
  done
}

# Prints the id of a process whose command line is like $1 and that none of the units started.
stray_process() {
  [ -z "$(own_units)" ] || return 1
  for process in $(grep -las vigo /proc/[0-9]*/cmdline | cut -d/ -f3); do
    if [ "/proc/$process/root" -ef / ] && ! grep -qs "/$name\\.service" "/proc/$process/cgroup" &&
      tr '\0' ' ' <"/proc/$process/cmdline" | grep -Eq "^([^ ]*node(js)? (-[^ ]* )*)?([^ ]*/)?$1"; then
      echo "$process"
      return
    fi
  done
  return 1
}

# Unless the admin has disabled it, or has a unit of their own.
enable_unit() {
  if [ -n "$(own_units)" ]; then return; fi
  if [ -f "$units/$name.service" ]; then
    echo "$name: $units/$name.service starts another program; have it start /usr/bin/$name, or remove it"
  elif deb-systemd-helper --quiet was-enabled "$name.service"; then
    deb-systemd-helper enable "$name.service" >/dev/null
  fi
}

# $1 is restart, for those that are enabled or run, or try-restart, for those that run or have failed. One that fails
# does not leave the package half installed.
restart_units() {
  has_systemd || return 0
  systemctl daemon-reload
  for unit in $(all_units); do
    if grep -q "/$unit\$" /proc/self/cgroup; then
      # The agent upgrades itself by its policy: it waits for apt, so apt must not wait for it.
      systemctl --no-block try-restart "$unit"
    elif ! deb-systemd-invoke "$(systemctl --quiet is-failed "$unit" && echo restart || echo "$1")" "$unit"; then
      echo "$name: $unit does not start; see: journalctl -u $unit"
    fi
  done
}

stop_units() {
  has_systemd || return 0
  for unit in $(all_units); do deb-systemd-invoke stop "$unit" >/dev/null || true; done
}

# A unit of this name that another installation has made since the removal stays enabled.
purge_units() {
  was=$(systemctl is-enabled "$name.service" 2>/dev/null) || true
  deb-systemd-helper purge "$name.service" >/dev/null || true
  if [ "$was" = enabled ]; then systemctl --quiet enable "$name.service"; fi
  for unit in $(own_units); do systemctl --quiet disable "$unit" || true; done
}
