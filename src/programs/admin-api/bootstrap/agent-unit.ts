/** The systemd unit of the agent, for `/bootstrap` and the Debian package. */

/**
 * `conditions`: whole lines. The agent starts after a directory service, whose users it would not find else; nslcd is
 * named because it does not take part in nss-user-lookup.target.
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
