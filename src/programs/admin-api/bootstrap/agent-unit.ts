/** The systemd units of the agent, for `/bootstrap` and the Debian package. */

export const packagedState = "/var/lib/vigo";

/**
 * vigo.service, which runs once the state directory has an enrollment or a token file. `stateGlob` matches that folder.
 *
 * The agent starts after directory services such as LDAP, or it would
 * not find their users. nslcd is named separately because it does not take part in nss-user-lookup.target.
 */
export function agentUnit(command: string, state: string = packagedState, stateGlob: string = state): string {
  return `[Unit]
Description=vigo, the agent of Vigo Spanner
After=network-online.target nss-user-lookup.target nslcd.service
Wants=network-online.target
Wants=vigo.path
ConditionPathExistsGlob=|${stateGlob}/place*
ConditionPathExists=|${state}/enroll.conf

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

/** vigo.path, for the same state directory. */
export function tokenFileUnit(state: string = packagedState, stateGlob: string = state): string {
  return `# vigo.service wants this unit, so that it starts even if the token file comes after its own turn at boot.
[Unit]
Description=Wait for the token file of vigo
PartOf=vigo.service
ConditionPathExistsGlob=!${stateGlob}/place*

[Path]
PathChanged=${state}/enroll.conf
`;
}
