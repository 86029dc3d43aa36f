/** The checks of `doctor` for a simulated server: the real ones, without those of configuration files. */
import type { Finding } from "../../src/adapters/status/finding.ts";
import type { SimProcess } from "./process.ts";

/** Empty while the server has no status. Simulated hosts have short names, of which nobody needs a warning. */
export function checksOf(server: SimProcess): Finding[] {
  const status = server.status();
  if (status === null) return [];
  const findings = server.build.runChecks(status, server.checkInputs()).filter(({ check }) => check !== "hostname");
  return [...(server.certificate?.findings(server.wallMs()) ?? []), ...findings];
}
