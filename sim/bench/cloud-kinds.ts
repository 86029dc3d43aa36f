/** The bad versions of the part `cloud-harms`. Each changes a crate that all machines have. */

export interface BadKind {
  /** What it does, as the field `harm` of a publish says it. */
  readonly harms: readonly object[];
  /** The number of permanent machines, in a role of their own. */
  readonly databases?: number;
  /** The size of the smallest group, if that is not two. */
  readonly mail?: number;
  /** Whether one database reboots during the rollout, and does not come up with the version. */
  readonly reboots?: true;
}

const fails = { does: "fails" };
const replaced = { does: "gets-replaced", after: "5m" };
const poweredOff = { does: "powers-off", after: "5m" };
const mail = { envoys: "*.mail.b1.example.com" };
const databases = 3;

export const badKinds: Readonly<Record<string, BadKind>> = {
  always: { harms: [fails] },
  half_of_runs: { harms: [{ ...fails, runs: "50%" }] },
  small_role: { harms: [{ ...fails, ...mail }] },
  databases: { harms: [{ ...fails, envoys: "*.db.b1.example.com" }], databases },
  cloud_all: { harms: [replaced] },
  cloud_web: { harms: [{ ...replaced, envoys: "*.web.b1.example.com" }], databases },
  cloud_small_role: { harms: [{ ...replaced, ...mail }], databases },
  cloud_single: { harms: [{ ...replaced, ...mail }], databases, mail: 1 },
  failing_single: { harms: [fails, replaced].map((harm) => ({ ...harm, ...mail })), databases, mail: 1 },
  cloud_quarter: { harms: [{ ...replaced, machines: "25%" }], databases },
  cloud_late: { harms: [{ ...replaced, after: "20m" }], databases },
  first_boot: { harms: [{ ...fails, first_boot: true }], databases },
  reboot: { harms: [], databases, reboots: true },
  powers_off: { harms: [poweredOff] },
  powers_off_at_once: { harms: [{ does: "powers-off" }] },
  cuts_off: { harms: [{ does: "cuts-off" }] },
  powers_off_quarter: { harms: [{ ...poweredOff, machines: "25%" }] },
};
