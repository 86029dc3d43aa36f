/**
 * Says what a machine lacks for a kind of resource, such as systemd or a package manager, as far as its facts and the
 * level of its agent show that. Each function returns the missing thing in words, or null.
 */

export interface Platform {
  readonly system: string;
  readonly family: string;
  /** NaN for a release without a number. */
  readonly major: number;
  readonly level: number;
}

/** Package names by Debian's policy (5.6.7), optionally with an architecture. */
export const debianName = /^[a-z0-9][a-z0-9+.-]*[a-z0-9+](?::[a-z0-9]+)?$/;
/** Names of rpm packages, and those that they provide, such as `perl(Net::SSLeay)`. */
export const rpmName = /^[A-Za-z0-9](?:[\w+.-]*[\w+])?(?:\([\w+.:-]+\))?(?<!\.rpm)$/;

/** The level from which agents manage the Red Hat family. */
const redhatLevel = 6;

export function needsDebianOrRedhat({ family, level }: Platform): string | null {
  if (family === "redhat") return level < redhatLevel ? "an agent of 0.3.0 or later" : null;
  return family === "debian" ? null : "a system of the Debian or Red Hat family";
}

export function needsPackageManager(on: Platform, { name }: { readonly name: string }): string | null {
  const isRedhat = on.family === "redhat";
  // Fedora has dnf 5 from release 41 on. CentOS 7 and Amazon Linux 2 have yum 3.
  if (isRedhat && (on.system === "fedora" ? on.major >= 41 : on.major < 8)) return "dnf 4";
  const isNamed = name.includes("{{") || (isRedhat ? rpmName : debianName).test(name);
  return needsDebianOrRedhat(on) ?? (isNamed ? null : `a name that ${isRedhat ? "dnf" : "apt"} accepts`);
}

export function needsSystemd({ family, system }: Platform): string | null {
  return family === "alpine" || system === "devuan" || system === "void" ? "systemd" : null;
}
