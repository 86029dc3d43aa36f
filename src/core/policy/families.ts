/** Finds the family of a distribution from the words in `ID` and `ID_LIKE` of its os-release file. */

export const familyMembers: Readonly<Record<string, readonly string[]>> = {
  debian: ["debian", "ubuntu", "raspbian"],
  redhat: ["rhel", "fedora", "centos", "rocky", "almalinux", "amzn", "ol"],
  suse: ["suse", "opensuse", "sles", "opensuse-leap", "opensuse-tumbleweed"],
  alpine: ["alpine"],
  arch: ["arch"],
};

/** The family of the first of these systems that has a known one. */
export function familyAmong(systems: readonly string[]): string | undefined {
  return systems.flatMap((system) =>
    Object.keys(familyMembers).filter((family) => familyMembers[family]?.includes(system)),
  )[0];
}
