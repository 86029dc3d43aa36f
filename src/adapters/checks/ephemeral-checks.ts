/** The health check of the ephemeral machines at one server. */
import type { EphemeralReport } from "../../core/protocol/ephemeral.ts";
import { ok, type Finding } from "../status/finding.ts";

const check = "ephemeral machines";
const tokensNamed = 3;

export function ephemeralFindings(report: EphemeralReport | null = null): Finding[] {
  if (report === null) return [];
  const { vanished } = report;
  if (vanished.length > 0) {
    const parts = vanished
      .slice(0, tokensNamed)
      .map((one) => `${one.vanished} of ${one.of} machines of ${one.pattern}`);
    const more = vanished.length > tokensNamed ? ", and those of other tokens," : "";
    const says = `${parts.join(", ")}${more} have vanished without vigo leave`;
    const next =
      "check whether they still run and can reach this server. " +
      "If their group is gone for good, run vigocli envoys token revoke ID --machines";
    const count = vanished.reduce((sum, one) => sum + one.vanished, 0);
    return [{ check, result: "warning", title: "Many machines of a token have vanished", says, next, count }];
  }
  return [ok(check, "no token has lost half of its machines")];
}
