/** A bolt revokes any terms that it is given, while the token of a stranger would go on working where it was created. */
import type { BoltId } from "../../../core/kernel/id.ts";
import type { AskBolt } from "../server-parts.ts";

/** Whether this bolt was never a member. False while a member is away, since that may have admitted it. */
export async function isStranger(issuer: BoltId, ask: AskBolt): Promise<boolean> {
  const shown = await ask("local admin", { type: "bolt-show", bolt: issuer });
  if (shown.type !== "refused" || shown.refusal.code !== "BOLT_UNKNOWN") return false;
  const answer = await ask("local admin", { type: "status" });
  if (answer.type !== "status") return false;
  const { genesis, bolts } = answer.status;
  return genesis !== null && bolts.every(({ linkUp }) => linkUp !== false);
}
