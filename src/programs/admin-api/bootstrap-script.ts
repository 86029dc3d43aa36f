/**
 * The script of `/bootstrap`, for POSIX sh: it installs the agent of this server and enrolls the machine. It is equal
 * for all machines and has no secret; the token is an argument (AM-11).
 */

export interface BootstrapFacts {
  /** https://HOST:PORT of this server. */
  readonly url: string;
  /** SHA-256 of its TLS key, hex. */
  readonly tlsPin: string;
  /** SHA-256 of the agent's package, hex. */
  readonly sha256: string;
}

/** Throws when a value has characters that could end its quotes. */
export function bootstrapScript({ url, tlsPin, sha256 }: BootstrapFacts): string {
  for (const fact of [url, tlsPin, sha256]) {
    if (!/^[A-Za-z0-9:/._[\]-]+$/u.test(fact)) throw new Error("a value of the bootstrap script has unsafe characters");
  }
  const pin = Buffer.from(tlsPin, "hex").toString("base64");
  return `#!/bin/sh
# Installs vigo, the agent of Vigo Spanner, from ${url} and enrolls this machine.
#
#   ${installCommand(url, tlsPin)} TEXT
#
# The pin is what makes this server known, so it is checked in both downloads; no certificate store is asked.
${head(url, pin, sha256)}${body}`;
}

/** The line for a new machine, up to its token. */
export function installCommand(url: string, tlsPin: string): string {
  const pin = Buffer.from(tlsPin, "hex").toString("base64");
  return `curl -fsSk --pinnedpubkey 'sha256//${pin}' ${url}/bootstrap | sh -s -- --token`;
}

function head(url: string, pin: string, sha256: string): string {
  return `set -eu
server='${url}'
pin='sha256//${pin}'
sha256='${sha256}'
`;
}

const body = `prefix=
token=
token_file=
hostname=
authors=
root=
state=
service=yes

usage() {
  cat <<'END'
usage: sh -s -- --token TEXT | --token-file FILE  [options]
  --hostname NAME   the name to enroll, instead of this machine's
  --authors PIN     take only policies of these authors
  --prefix DIR      where to install (default /opt/vigo, with --root below that)
  --root DIR        for trials: DIR stands for /, no service is installed
  --state DIR       where key, place and work are kept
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
while [ $# -gt 0 ]; do
  case "$1" in
    --token) need $# "$1"; token=$2; shift 2 ;;
    --token-file) need $# "$1"; token_file=$2; shift 2 ;;
    --hostname) need $# "$1"; hostname=$2; shift 2 ;;
    --authors) need $# "$1"; authors=$2; shift 2 ;;
    --prefix) need $# "$1"; prefix=$2; shift 2 ;;
    --root) need $# "$1"; root=$2; service=no; shift 2 ;;
    --state) need $# "$1"; state=$2; shift 2 ;;
    --no-service) service=no; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; fail "unknown option: $1" 2 ;;
  esac
done
# What is made here is code and a unit, for all to read and none but its owner to change.
umask 022
if [ -z "$prefix" ]; then
  top=
  [ -z "$root" ] || top=$(cd "$root" && pwd) || fail "--root is a folder that exists" 2
  prefix="$top/opt/vigo"
fi
case "$prefix" in /*) ;; *) fail "--prefix is an absolute path" 2 ;; esac
[ ! -e "$prefix/package.json" ] || fail "a server is installed in $prefix; give the agent another place with --prefix" 2

for tool in curl tar node; do
  found=$(command -v "$tool") || fail "$tool is needed and not in PATH (node: version 20.19 or newer)"
  package=$tool
  [ "$tool" != node ] || package="nodejs, version 20.19 or newer,"
  install="install the package $package and have its folder first in PATH"
  hold "$(absolute "$found")" "$install"
done
node -e 'const [a, b] = process.versions.node.split(".").map(Number)
process.exit(a > 20 || (a === 20 && b >= 19) ? 0 : 1)' ||
  fail "node 20.19 or newer is needed; this is $(node --version)"
node=$(absolute "$found")
# What is found may be a script that starts another one.
hold "$(node -p process.execPath)" "$install"
hold "$prefix/bin/vigo" "name a folder of root's with --prefix"
hold "$prefix/releases/$sha256/app/src/agent/main.js" "name a folder of root's with --prefix"
if [ -n "$state" ]; then
  state=$(absolute "$state")
  hold "$state" "name a folder of root's with --state"
fi

release="$prefix/releases/$sha256"
if [ ! -d "$release" ]; then
  mkdir -p "$prefix/releases"
  work=$(mktemp -d "$prefix/releases/.new.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  curl -fsSk --max-time 300 --max-filesize 67108864 --pinnedpubkey "$pin" \\
    -o "$work/agent.tgz" "$server/bootstrap/agent.tgz" ||
    fail "the agent cannot be fetched from $server"
  got=$(node -e 'const bytes = require("fs").readFileSync(process.argv[1])
console.log(require("crypto").createHash("sha256").update(bytes).digest("hex"))' "$work/agent.tgz")
  [ "$got" = "$sha256" ] || fail "the agent that was fetched is not the one announced; try again"
  mkdir "$work/release"
  tar -xzf "$work/agent.tgz" -C "$work/release"
  mv "$work/release" "$release"
  rm -rf "$work"
  trap - EXIT
fi
ln -sfn "releases/$sha256" "$prefix/current"
mkdir -p "$prefix/bin"
cat >"$prefix/bin/vigo.new" <<END
#!/bin/sh
exec "$node" "$prefix/current/app/src/agent/main.js" "\\$@"
END
chmod 755 "$prefix/bin/vigo.new"
mv "$prefix/bin/vigo.new" "$prefix/bin/vigo"
vigo="$prefix/bin/vigo"
# In PATH too, where that may be and nothing else has the name; in a trial that is a folder below its root.
link="$root/usr/local/bin/vigo"
if [ -w "\${link%/*}" ] && [ ! -e "$link" ] && [ ! -L "$link" ]; then ln -s "$vigo" "$link"; fi

set --
[ -z "$root" ] || set -- "$@" --root "$root"
[ -z "$state" ] || set -- "$@" --state "$state"
if "$vigo" status "$@" -o json | grep -q '"state": "enrolled"'; then
  echo "vigo is installed in $prefix; this machine is enrolled already."
  [ -z "$authors" ] || echo "--authors is for new machines; on this one: vigo authors reset --authors $authors"
else
  [ -z "$hostname" ] || set -- "$@" --hostname "$hostname"
  [ -z "$authors" ] || set -- "$@" --authors "$authors"
  if [ -n "$token_file" ]; then "$vigo" enrol --no-next "$@" --token-file "$token_file"
  elif [ -n "$token" ]; then printf '%s' "$token" | "$vigo" enrol --no-next "$@" --token-file -
  else fail "vigo is installed in $prefix; enroll with: $vigo enroll --token TEXT" 2
  fi
fi

if [ "$service" = yes ] && [ -d /run/systemd/system ] && [ "$(id -u)" = 0 ]; then
  cat >/etc/systemd/system/vigo.service <<END
[Unit]
Description=vigo, the agent of Vigo Spanner
After=network-online.target
Wants=network-online.target

[Service]
ExecStart="$vigo" run --log-format json\${state:+ --state "$state"}
Restart=always
RestartSec=10
TimeoutStopSec=35
KillMode=process

[Install]
WantedBy=multi-user.target
END
  systemctl daemon-reload
  systemctl enable vigo.service
  systemctl restart vigo.service
  echo "vigo runs as a service: systemctl status vigo"
else
  echo "Next: $vigo run\${root:+ --root "$root"}\${state:+ --state "$state"}"
fi
`;
