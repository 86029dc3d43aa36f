/** The part of the bootstrap script that hands the proxy of its shell on to the agent's service. */

/** `keep_proxy FILE` writes the proxy variables there, for its owner alone, because they may hold a password. */
export const proxyFunction = `keep_proxy() {
  general=\${all_proxy-\${ALL_PROXY-}}
  case "$general" in [Ss][Oo][Cc][Kk][Ss]*) general= ;; esac
  [ -n "\${https_proxy-\${HTTPS_PROXY-$general}}" ] || return 0
  mkdir -p "\${1%/*}"
  kept=$(mktemp "$1.XXXXXX")
  printf '%s="%s"\\n' https_proxy "\${https_proxy-\${HTTPS_PROXY-}}" http_proxy "\${http_proxy-\${HTTP_PROXY-}}" \\
    all_proxy "$general" no_proxy "\${no_proxy-\${NO_PROXY-}}" | grep -v '=""$' >"$kept"
  mv -f "$kept" "$1"
  echo "The service takes the proxy of this shell from $1."
}
`;
