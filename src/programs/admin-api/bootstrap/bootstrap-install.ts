/**
 * Shell functions of the script that a new machine fetches from `/bootstrap`: they choose, download and install an
 * agent (PK-6). `install_agent` at the end is the entry point. Each agent is unpacked into $prefix/releases/SHA256, and
 * the link $prefix/current selects the one that runs.
 *
 * bootstrap-script.ts defines the options ($prefix, $runtime, $root) and these functions:
 *   fail TEXT [CODE]   prints the text and exits
 *   offers KIND        whether the server has this kind of agent; sets $path, $size and $sha256 of its archive
 *   hold PATH ADVICE   when run as root, fails if another user could change what is at the path
 */
import { familyMembers } from "../../../core/policy/families.ts";

/** How long a busy server tells machines to wait before they try the download again, in seconds. */
export const retryAfterS = 10;

/** As in `engines` of package.json, which a test checks. */
const oldestNode = 26;

/** Chooses between the agent that runs on the machine's Node and the bundled one, which contains its own Node. */
const choosing = `# Prints the path of a Node that is new enough, or fails with the reason.
find_node() {
  wanted="${oldestNode} or later"
  advice="install the package nodejs, version $wanted, and have its folder first in PATH"
  found=$(command -v node) || fail "node is not in PATH; $advice"
  hold "$(absolute "$found")" "$advice"
  node -e "process.exit(parseInt(process.versions.node) >= ${oldestNode} ? 0 : 1)" 2>/dev/null ||
    fail "node $wanted is needed; this is $(node --version)"
  # What is found may be a script that starts another one.
  hold "$(node -p process.execPath 2>/dev/null)" "$advice"
  absolute "$found"
}
# Sets $node, empty for an agent that carries its own, and $main, the file that is started.
choose_agent() {
  case "$(uname -sm)" in
    "Linux x86_64") kind=linux-x64 ;;
    "Linux aarch64" | "Linux arm64") kind=linux-arm64 ;;
    *) kind= ;;
  esac
  # An agent that needed no Node does not come to depend on one.
  if [ "$runtime" = auto ] && [ -f "$prefix/current/vigo" ] && offers "$kind"; then runtime=bundled; fi
  node=
  if [ "$runtime" != bundled ] && node=$(find_node 2>&1); then
    offers script
    main=app/src/agent/main.js
  elif [ "$runtime" != node ] && offers "$kind"; then
    node=
    main=vigo
  else
    [ -z "$node" ] || echo "$node" >&2
    [ "$runtime" != node ] || exit 1
    [ -n "$kind" ] || fail "on $(uname -sm) the agent needs Node: only Linux on x86-64 and arm64 does without"
    advice="copy vigo-$version-$kind.tgz of the release into agents/ of its data_dir"
    fail "the server has no agent for machines without Node; $advice"
  fi
}
`;

/**
 * Downloads the archive into $part, resuming after interruptions, checks its hash and unpacks it.
 *
 * In `download`, $tries is the number of retries left. It starts at 0, so an unreachable server fails at once, and
 * becomes 10 when bytes arrive, when the server says it is busy, or when the very first connection is cut off. The exit
 * codes of curl are: 18, 35, 52 and 56 for a connection that was cut off; 22 for an HTTP error, 63 for a file that is
 * too large and 90 for a wrong pin, which are not retried (but for 503, busy); and 23 for a failed write.
 */
const fetching = `fetched() {
  if [ -f "$part" ]; then echo $(($(wc -c <"$part"))); else echo 0; fi
}
# Completes $part. A busy server is asked again for an hour, one that broke off ten times in a row.
download() {
  waited=0
  tries=0
  while had=$(fetched) && [ "$had" -lt "$size" ]; do
    code=0
    said=$(curl -fsSk --connect-timeout 10 --speed-limit 1 --speed-time 60 --max-filesize "$size" \\
      --pinnedpubkey "$pin" -C - -D - -w '\\nstatus: %{http_code}\\n' -o "$part" "$server$path" 2>&1) || code=$?
    why=$(printf '%s\\n' "$said" | sed -n 's/^curl: ([0-9]*) //p')
    pause=$(printf '%s\\n' "$said" | sed -n 's/^retry-after: \\([1-9][0-9]*\\).*/\\1/p')
    # Before 7.75, curl shows no headers of an answer that it fails at.
    case "$code:$pause:$said" in 22::*"status: 503"*) pause=${retryAfterS} ;; esac
    [ "$code" != 0 ] || break
    [ "$code" != 23 ] || fail "the agent cannot be written; see: df -h $prefix"
    if [ -n "$pause" ]; then
      [ "$waited" -lt 3600 ] || fail "$server has been busy for an hour; try again, or ask another server"
      # Those who were turned away together do not come back together.
      pause=$((pause + $(od -An -N1 -tu1 /dev/urandom) % pause))
      waited=$((waited + pause))
      tries=10
      why="the server is busy"
    else
      [ "$(fetched)" = "$had" ] || tries=10
      # A server whose port is full closes connections unread, and may give the place of a download to another.
      case "$code:$tries:$waited" in 18:0:0 | 35:0:0 | 5[26]:0:0) tries=10 ;; 22:* | 63:* | 90:*) tries=0 ;; esac
      [ "$tries" -gt 0 ] || fail "the agent cannot be fetched from $server: $why; run the same command again to resume"
      tries=$((tries - 1))
      pause=$((10 - tries))
      waited=$((waited + pause))
    fi
    echo "bootstrap: $why; going on in $pause s" >&2
    sleep "$pause"
  done
}
is_announced() {
  if [ -n "$node" ]; then
    got=$("$node" -p 'crypto.createHash("sha256").update(fs.readFileSync(0)).digest("hex")' <"$part")
  else
    got=$(sha256sum <"$part")
  fi
  [ "\${got%% *}" = "$sha256" ] || { rm -f "$part"; return 1; }
}
starts() {
  \${node:+"$node"} "$1/$main" --version >/dev/null
}
# Renamed first, so that no half of a release stays under its digest.
discard() {
  [ -e "$1" ] || return 0
  rm -rf "$prefix/releases/.new.old"
  mv "$1" "$prefix/releases/.new.old"
  rm -rf "$prefix/releases/.new.old"
}
# Makes $release, once the agent in it has been seen to start.
fetch_release() {
  part="$prefix/releases/.$sha256.part"
  hold "$part" "choose a folder owned by root with --prefix"
  left=$(fetched)
  download
  # What an earlier run left may be damaged, as by a power cut.
  is_announced || { [ "$left" != 0 ] && download && is_announced; } ||
    fail "the agent that was fetched is not the one announced; try again"
  work=$(mktemp -d "$prefix/releases/.new.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/release"
  tar -xzf "$part" -C "$work/release" || fail "the agent cannot be unpacked; see: df -h $prefix"
  advice="without Node (--runtime node) it needs glibc 2.28, libstdc++ and a --prefix that is not mounted noexec"
  [ -z "$node" ] || advice="install another release of Node, or do without it: --runtime bundled"
  starts "$work/release" || fail "the agent does not start here; $advice"
  find "$work/release" -type f -exec sync {} +
  discard "$release"
  mv "$work/release" "$release"
  rm -rf "$prefix"/releases/.new.* "$prefix"/releases/.*.part
  trap - EXIT
}
`;

const casesOf = (family: string): string => (familyMembers[family] ?? []).map((id) => `*" ${id} "*`).join(" | ");

/** Says what the agent will not be able to manage here. As for the facts, a root with an os-release is its own system. */
const limits = `tell_limits() {
  ids=
  for file in "$root/etc/os-release" "$root/usr/lib/os-release" /etc/os-release /usr/lib/os-release; do
    [ -r "$file" ] || continue
    while IFS="=\\"'" read -r key plain quoted _ || [ -n "$key" ]; do
      case "$key" in ID | ID_LIKE) ids="$ids $plain$quoted " ;; esac
    done <"$file"
    break
  done
  case "$ids" in
    ${casesOf("debian")}) ;;
    ${casesOf("redhat")})
      case "$(readlink -e "$(command -v dnf)")" in
        */dnf | */dnf-3 | */dnf4) ;;
        *) echo "bootstrap: this system has no dnf 4, so vigo cannot change its packages" >&2 ;;
      esac ;;
    *) echo "bootstrap: vigo manages packages and locales only in the Debian and Red Hat families, so not here" >&2 ;;
  esac
  [ "$service" = no ] || [ -d /run/systemd/system ] ||
    echo "bootstrap: systemd does not run here, so vigo cannot manage services, and is not started now" >&2
}
`;

export const installFunctions = `${limits}${choosing}${fetching}need_tool() {
  found=$(command -v "$1") || fail "$1 is needed and not in PATH; install the package $2"
  hold "$(absolute "$found")" "install the package $2 and have its folder first in PATH"
}
# It starts either form, so the link "current" alone decides which agent runs.
write_wrapper() {
  {
    printf '#!/bin/sh\\n[ -f "%s/app/src/agent/main.js" ] || exec "%s/vigo" "$@"\\n' "$prefix/current" "$prefix/current"
    if [ -n "$node" ]; then
      printf 'exec "%s" "%s" "$@"\\n' "$node" "$prefix/current/$main"
    elif [ -f "$prefix/bin/vigo" ]; then
      sed -n '/^exec .*main[.]js"/p' "$prefix/bin/vigo"
    fi
  } >"$prefix/bin/vigo.new"
  chmod 755 "$prefix/bin/vigo.new"
  sync "$prefix/bin/vigo.new"
  mv "$prefix/bin/vigo.new" "$prefix/bin/vigo"
}
install_agent() {
  [ ! -e "$prefix/package.json" ] ||
    fail "a server is installed in $prefix; give the agent another place with --prefix" 2
  for tool in curl tar; do need_tool "$tool" "$tool"; done
  choose_agent
  [ -n "$node" ] || need_tool sha256sum coreutils
  release="$prefix/releases/$sha256"
  for file in "$prefix/bin/vigo" "$release/$main"; do hold "$file" "choose a folder owned by root with --prefix"; done
  mkdir -p "$prefix/releases" "$prefix/bin" && [ -w "$prefix/releases" ] ||
    fail "$prefix cannot be written; run this as root, or name another folder with --prefix"
  if command -v flock >/dev/null; then
    (umask 077 && : >>"$prefix/.lock")
    exec 9>>"$prefix/.lock"
    flock -n 9 || fail "this script is already running for $prefix; wait for it to finish"
  fi
  [ -d "$release" ] && starts "$release" 2>/dev/null || fetch_release
  write_wrapper
  # The one before stays, to go back to.
  [ "$prefix/current" -ef "$release" ] || for old in "$prefix"/releases/${"?".repeat(64)}; do
    [ "$old" = "$release" ] || [ "$old" -ef "$prefix/current" ] || discard "$old"
  done
  ln -sfn "releases/$sha256" "$prefix/current"
  # In PATH too, where that may be and nothing else has the name; in a trial that is a folder below its root.
  link="$root/usr/local/bin/vigo"
  if [ -w "\${link%/*}" ] && [ ! -e "$link" ] && [ ! -L "$link" ]; then ln -s "$prefix/bin/vigo" "$link"; fi
}
`;
