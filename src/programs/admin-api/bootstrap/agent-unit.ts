/** The systemd unit of the agent, for `/bootstrap` and the Debian package. */

/**
 * `conditions` are whole lines to add to [Unit]. The agent starts after directory services such as LDAP, or it would
 * not find their users. nslcd is named separately because it does not take part in nss-user-lookup.target.
 */
export function agentUnit(command: string, conditions = ""): string {
  return `[Unit]
Description=vigo, the agent of Vigo Spanner
After=network-online.target nss-user-lookup.target nslcd.service
Wants=network-online.target
${conditions}
[Service]
ExecStart=${command}
Restart=always
RestartSec=10
TimeoutStopSec=35
KillMode=process

[Install]
WantedBy=multi-user.target
`;
}
