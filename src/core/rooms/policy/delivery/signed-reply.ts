/**
 * The replies that bring a served agent a new catalog. With signed policies they also bring the lists of authors and
 * the release, from which the agent checks the catalog (AU-1, AU-4).
 */
import type { ServedRelease } from "../../../authors/served-release.ts";
import { levelOfAgent, type AgentReply, type ServedReply, type Software } from "../../../fleet-model/agent.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { LivePolicy } from "../../../policy/live.ts";
import { signedLevel } from "../../../policy/signing.ts";
import type { DeliveryContext } from "./state.ts";

/**
 * Whether an agent lacks the live release, whatever its catalog. `told` is its report of the list of authors and the
 * release that it holds. An agent that reports none lacks them if authors are on and it can check signatures.
 */
export function lacksRelease(release: ServedRelease, software: Software | undefined): boolean {
  const told = software?.authors;
  return told === undefined ? release.isOn && levelOfAgent(software) >= signedLevel : told !== release.pinText;
}

interface Asking {
  readonly hostname: Hostname;
  readonly software: Software | undefined;
  /** The agent keeps its catalog: it has the current one, or could not read that. */
  readonly isSame: boolean;
  /** The stamp for an agent that has the catalog of this version after the reply. */
  readonly given: Pick<ServedReply, "mark">;
}

/**
 * The reply to a served agent when the policy has lists of authors. The catalog is withheld if the agent has a later
 * release than this bolt, if its software is too old for the catalog, or if the catalog that this bolt builds is not
 * the one that was signed.
 */
export function signedReply(
  policy: LivePolicy,
  release: ServedRelease,
  { hostname, software, isSame, given }: Asking,
  served: ServedReply,
  ctx: DeliveryContext,
): AgentReply {
  const level = levelOfAgent(software);
  const told = software?.authors;
  const isCurrent = isSame && !lacksRelease(release, software);
  if (release.isBehind(told)) return { type: "same", ...served };
  if (isCurrent) return { type: "same", ...served, ...given };
  const fits = release.fits(hostname);
  if (!fits) {
    const line = policy.lineFor(hostname)?.match ?? "";
    const why = `the line ${line} gives another catalog here than was signed; publish with the vigocli of this release`;
    ctx.note({ what: "policy-refused", detail: `version ${policy.version}: ${why}` });
  }
  const isGiven = fits && policy.levelFor(hostname) <= level;
  const needsSigning = level >= signedLevel && (release.isOn || told !== undefined);
  const signed = needsSigning ? { signing: release.offer(isGiven ? hostname : null, told) } : {};
  if (!isGiven) return { type: "same", ...served, ...signed };
  if (isSame) return { type: "same", ...served, ...signed, ...given };
  return policyReply(policy, hostname, { ...served, ...signed, ...given });
}

/** The reply with another catalog, signed or not. */
export function policyReply(policy: LivePolicy, hostname: Hostname, served: ServedReply): AgentReply {
  return { ...served, type: "policy", version: policy.version, catalog: policy.catalogFor(hostname) };
}
