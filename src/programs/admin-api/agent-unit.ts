/** The systemd unit of the agent, for `/bootstrap` and the Debian package. */

/** `conditions`: whole lines. */
export function agentUnit(command: string, conditions = ""): string {
  return `[Unit]
Description=vigo, the agent of Vigo Spanner
After=network-online.target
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
