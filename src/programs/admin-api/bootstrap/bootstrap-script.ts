/**
 * The script of `/bootstrap`, for POSIX sh: it installs the agent of this server and enrolls the machine. It is equal
 * for all machines and has no secret; the token comes before it in the pipe, from a file or as an argument (AM-11).
 */
import type { AgentManifest } from "./agent-files.ts";
import { packagedState } from "./agent-unit.ts";
import { installFunctions } from "./bootstrap-install.ts";
import { proxyFunction } from "./bootstrap-proxy.ts";
import { serviceFunctions } from "./bootstrap-service.ts";
import { proxyFile } from "../../../adapters/os/proxy-settings.ts";
import { withPipedToken } from "../../../adapters/wording/token-text.ts";

export interface BootstrapInputs extends AgentManifest {
  /** https://HOST:PORT of this server. */
  readonly url: string;
  /** SHA-256 of its TLS key, hex. */
  readonly tlsPin: string;
}

/** Throws when a value has characters that could end its quotes. */
export function bootstrapScript({ url, tlsPin, version, files }: BootstrapInputs): string {
  for (const fact of [url, tlsPin, version, ...files.map(({ sha256 }) => sha256)]) {
    if (!/^[A-Za-z0-9:/._+[\]-]+$/u.test(fact))
      throw new Error("a value of the bootstrap script has unsafe characters");
  }
  const pin = Buffer.from(tlsPin, "hex").toString("base64");
  return `#!/bin/sh
{ # In braces, a script that arrives in part is a syntax error, and nothing of it runs.
# Installs vigo, the agent of Vigo Spanner, from ${url} and enrolls this machine.
#
#   ${withPipedToken(installCommand(url, tlsPin), "TEXT")}
#
# The pin is what makes this server known, so it is checked in both downloads; no certificate store is asked.
set -eu
server='${url}'
pin='sha256//${pin}'
version='${version}'
# Sets path, size and hash for a kind of agent, if the server has it.
offers() {
case "$1" in
${files.map(({ kind, path, size, sha256 }) => `${kind}) path=${path} size=${size}\nsha256='${sha256}' ;;`).join("\n")}
*) return 1 ;;
esac
}
${body}}
`;
}

/**
 * The command that installs the agent on a new machine; `withPipedToken`, `-file FILE` or a token completes it.
 * If curl fails, sh would get no input and the whole pipe would end with 0, so the `grep` step feeds it `exit 1` instead.
 * Users' scripts find this line in the output by its first and its last word.
 */
export function installCommand(url: string, tlsPin: string): string {
  const pin = Buffer.from(tlsPin, "hex").toString("base64");
  return `curl -fsSk --pinnedpubkey 'sha256//${pin}' ${url}/bootstrap | (grep '^' || echo exit 1) | sh -s -- --token`;
}

/**
 * The part of the script that is the same at every server. It reads the options, installs the agent (see
 * bootstrap-install.ts), enrolls the machine or checks that it is enrolled as asked, and starts the systemd service.
 * Without a token it leaves the enrollment to the service, as for an image.
 *
 * The script usually runs as root. `hold` and its helpers make sure that no other user can change a program or folder
 * that root is about to use, since that user could then run anything as root.
 */
const body = `prefix=
token=
token_file=
token_option=
awaits_token=no
hostname=
authors=
new_key=no
root=
state=
service=yes
runtime=auto

usage() {
  cat <<'END'
usage: sh -s -- [--token-piped | --token-file FILE | --token TEXT] [options]
--token-piped takes it from a line vigo_token=TEXT before this script. With --token, all users here can see it.
Without a token it only installs, as for an image; the service then enrolls from ${packagedState}/enroll.conf.
  --hostname NAME   the name to enroll, instead of this machine's
  --authors PIN     take only policies of these authors
  --new-key         on a copy of an enrolled machine: enroll as a machine of its own
  --prefix DIR      where to install (default /opt/vigo, with --root below that)
  --root DIR        for trials: DIR stands for /, no service is installed
  --state DIR       where key, place and work are kept
  --runtime WHICH   node: this machine's; bundled: one file with its own; default auto
  --no-service      install no systemd unit
END
}
fail() {
  echo "bootstrap: $1" >&2
  exit "\${2:-1}"
}
# Of a line of ls -ldn: whether it is root's, and no other can write there. + marks an access list.
is_roots() {
  read -r mode _ owner group _ <<END
$1
END
  [ "$owner" = 0 ] || return 1
  case "$mode" in
    l* | d????????[tT]*) ;; # a sticky folder keeps what is root's
    ????????w* | ?????w????+*) return 1 ;;
    ?????w*) [ "$group" = 0 ] || is_empty "$group" ;;
  esac
}
# Whether a group has no members, as staff on Debian, whose folders below /usr/local it can write in.
is_empty() {
  getent group "$1" | grep -q ':$' && ! getent passwd | cut -d: -f4 | grep -qx "$1"
}
# Whether only root can exchange what an absolute path leads to: each folder and link on the way, and what is there by
# now. Else $open is what others can change.
is_held() {
  rest=$1/
  at=
  links=0
  open=/
  is_roots "$(ls -ldn /)" || return 1
  while [ -n "$rest" ]; do
    name=\${rest%%/*}
    rest=\${rest#*/}
    case "$name" in
      "" | .) continue ;;
      ..) at=\${at%/*}; continue ;;
    esac
    open="$at/$name"
    if [ -L "$open" ] || [ -e "$open" ]; then
      entry=$(ls -ldn "$open") && is_roots "$entry" || return 1
    fi
    if [ -L "$open" ]; then
      links=$((links + 1))
      target=\${entry#*" $open -> "}
      [ "$links" -le 40 ] && [ "$target" != "$entry" ] || return 1
      case "$target" in /*) at= ;; esac
      rest="$target/$rest"
    else
      at=$open
    fi
  done
}
# Root runs only what is root's: whoever could change the rest would be root.
hold() {
  [ "$(id -u)" != 0 ] || is_held "$1" || fail "root would use $1, but others can change $open; $2"
}
absolute() {
  case "$1" in /*) echo "$1" ;; *) echo "$(pwd)/$1" ;; esac
}
need() {
  [ "$1" -ge 2 ] || fail "$2 needs a value" 2
}
${installFunctions}${proxyFunction}${serviceFunctions}while [ $# -gt 0 ]; do
  case "$1" in
    --token) need $# "$1"; token=$2; token_option=$1; shift 2 ;;
    --token-file) need $# "$1"; token_file=$2; token_option=$1; shift 2 ;;
    --token-piped) token=\${vigo_token:-}; token_option=$1; shift ;;
    --hostname) need $# "$1"; hostname=$2; shift 2 ;;
    --authors) need $# "$1"; authors=$2; shift 2 ;;
    --prefix) need $# "$1"; prefix=$2; shift 2 ;;
    --root) need $# "$1"; root=$2; service=no; shift 2 ;;
    --state) need $# "$1"; state=$2; shift 2 ;;
    --runtime) need $# "$1"; runtime=$2; shift 2 ;;
    --new-key) new_key=yes; shift ;;
    --no-service) service=no; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; fail "unknown option: $1" 2 ;;
  esac
done
case "$runtime" in auto | node | bundled) ;; *) fail "--runtime must be auto, node or bundled" 2 ;; esac
# What is made here is code and a unit, for all to read and none but its owner to change.
umask 022
if [ -z "$prefix" ]; then
  top=
  [ -z "$root" ] || top=$(cd "$root" && pwd) || fail "--root must be an existing folder" 2
  prefix="$top/opt/vigo"
fi
case "$prefix" in /*) ;; *) fail "--prefix must be an absolute path" 2 ;; esac
if [ -n "$state" ]; then
  state=$(absolute "$state")
  hold "$state" "choose a folder owned by root with --state"
fi

tell_limits

# Never two agents: that of the Debian package is enrolled and started instead.
packaged=no
if [ -z "$root" ] && [ -x /usr/bin/vigo ] && [ -f /usr/lib/systemd/system/vigo.service ]; then
  [ -z "$state" ] || [ "$service" = no ] || systemctl cat vigo.service | grep -qF -- "$state" ||
    fail "the unit of the package vigo has another state; leave --state out, or: systemctl edit --full vigo" 2
  packaged=yes
  prefix=/usr
  echo "The package vigo is installed, so nothing is fetched; apt upgrades it."
else
  install_agent
fi
vigo="$prefix/bin/vigo"

set --
[ -z "$root" ] || set -- "$@" --root "$root"
[ -z "$state" ] || set -- "$@" --state "$state"
folder=\${state:-\${root:+$root/.vigo}}
folder=\${folder:-${packagedState}}
can_have_service || service=no
enroll() {
  [ -z "$hostname" ] || set -- "$@" --hostname "$hostname"
  [ -z "$authors" ] || set -- "$@" --authors "$authors"
  if [ -n "$token_file" ]; then "$vigo" enroll --no-next "$@" --token-file "$token_file"
  else printf '%s' "$token" | "$vigo" enroll --no-next "$@" --token-file -
  fi
}
if [ "$new_key" = no ] && "$vigo" status "$@" -o json | grep -q '"state": "enrolled"'; then
  # Without a token and a name, only the installation is asked for.
  if [ -n "$token$token_file$hostname" ]; then
    # The token's file is deleted after its use.
    [ "$token_file" = - ] || [ -e "$token_file" ] || token_file=
    enroll "$@" --check >/dev/null || {
      code=$?
      # The name fits, and no bolt has answered. An outage must not fail a line that is run at every boot.
      [ "$code" = 5 ] || exit "$code"
      echo "Warning: no bolt has confirmed that this machine is still in the fleet." >&2
    }
  fi
  echo "vigo is installed in $prefix; this machine is enrolled already, as $("$vigo" status "$@" -o name)."
  "$vigo" status "$@" | sed -n 's/^copy: */Warning: /p' >&2
  [ -z "$authors" ] || echo "--authors is for new machines; on this one: vigo authors reset --authors $authors"
elif [ -z "$token$token_file" ]; then
  # A variable that was never set must not pass for the wish to build an image.
  [ -z "$token_option" ] || fail "$token_option is empty; give it a value, or leave it out to install without enrolling" 2
  [ -z "$hostname$authors" ] && [ "$new_key" = no ] ||
    fail "--hostname, --authors and --new-key need a token; give one, or set them in $folder/enroll.conf" 2
  "$vigo" status "$@" >/dev/null || fail "vigo is installed in $prefix, but cannot read $folder" 2
  [ "$service" = no ] || spare_enrolled_service
  if [ -e "$folder/enroll.conf" ]; then
    echo "vigo is installed in $prefix, and enrolls from $folder/enroll.conf when it runs."
  else
    awaits_token=yes
    echo "vigo is installed in $prefix, and not enrolled. To enroll it, write a token to $folder/enroll.conf."
  fi
elif [ "$new_key" = yes ]; then
  if [ "$service" = yes ] && systemd_runs && systemctl --quiet is-active vigo.service; then
    # A refusal leaves the machine as it was.
    trap 'systemctl start vigo.service' EXIT
    systemctl stop vigo.service
  fi
  enroll "$@" --new-key
  trap - EXIT
else
  enroll "$@"
fi

if [ "$service" = yes ]; then
  # An image does not get the proxy of whoever builds it, which may have a password.
  [ "$awaits_token" = yes ] || keep_proxy ${proxyFile}
  set_up_service
fi
if [ "$service" = yes ] && [ "$awaits_token" = yes ]; then
  echo "The service is enabled, and starts once that file is there."
  [ -z "\${https_proxy:-}\${HTTPS_PROXY:-}\${all_proxy:-}\${ALL_PROXY:-}" ] || echo "Your proxy was not copied. If the machines need one, write it to ${proxyFile}"
elif [ "$service" = yes ] && systemd_runs; then
  echo "vigo runs as a service. To check it, run systemctl status vigo"
else
  echo "Next: $vigo run\${root:+ --root "$root"}\${state:+ --state "$state"}"
fi
`;
