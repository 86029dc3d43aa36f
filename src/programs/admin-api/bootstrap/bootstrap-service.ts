/**
 * The part of the bootstrap script that sets up the agent's service, with the units of the Debian package. It also works
 * where systemd is installed and does not run, as in the chroot in which an image is built.
 *
 * bootstrap-script.ts defines $vigo, $prefix, $state, $packaged and `fail`, and $folder, which is the state directory.
 */
import { agentUnit, packagedState, tokenFileUnit } from "./agent-unit.ts";

export const serviceFunctions = `units=/etc/systemd/system
systemd_runs() {
  [ -d /run/systemd/system ]
}
can_have_service() {
  [ "$(id -u)" = 0 ] && { systemd_runs || { [ -d "$units" ] && command -v systemctl >/dev/null; }; }
}
# New units for an empty state directory would stop an agent that is enrolled in another.
spare_enrolled_service() {
  [ -f "$units/vigo.service" ] || return 0
  earlier=$(cat "$units/vigo.service" "$units"/vigo.service.d/*.conf 2>/dev/null |
    sed -En 's/^ExecStart=.* --state[ =]("([^"]*)"|([^ ]*)).*/\\2\\3/p' | tail -n 1)
  earlier=\${earlier:-${packagedState}}
  [ "$earlier" -ef "$folder" ] || [ ! -e "$earlier/place" ] ||
    fail "the service is enrolled in another state directory; run this again with --state $earlier" 2
}
write_units() {
  mkdir -p -m 0700 "$folder"
  # In a condition, systemd takes no path with "..".
  folder=$(cd "$folder" && pwd)
  folder_glob=$(printf %s "$folder" | sed 's/[[{]/?/g')
  state_option=\${state:+ --state \\"$state\\"}
  cat >"$units/vigo.path" <<END
${tokenFileUnit("$folder", "$folder_glob")}END
  cat >"$units/vigo.service" <<END
${agentUnit('"$vigo" run --log-format json$state_option', "$folder", "$folder_glob")}END
  # With SELinux, the label of a program decides what its service may do.
  if [ -e /sys/fs/selinux/enforce ]; then
    restorecon -R "$prefix/bin" "$prefix/releases" "$units/vigo.service" "$units/vigo.path" ||
      echo "bootstrap: the agent has no SELinux labels; install policycoreutils and run this again" >&2
  fi
}
# Without an enrollment or a token file, the restart starts only vigo.path.
set_up_service() {
  [ "$packaged" = yes ] || write_units
  if systemd_runs; then systemctl daemon-reload; fi
  systemctl enable vigo.service
  if systemd_runs; then systemctl restart vigo.service; fi
}
`;
