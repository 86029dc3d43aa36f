/**
 * Checks that nobody is kept out without a reason (P6): once all is quiet, a machine that asks to enroll is in, or
 * refused for a lasting reason.
 */
import type { Audit } from "../../invariants/oracle.ts";
import type { GroundTruth } from "./ground-truth.ts";

/** Other judges hold each of these refusals to its reason. */
const lasting = /^(?:VOUCHER_(?:REFUSED|EXPIRED)|LICENSE_(?:LIMIT|EXPIRED)|IDENTITY_CONFLICT|NO_OWNER|HOSTNAME_\w+)$/u;
/** An agent that is refused asks again within a minute, and may need one try for each of three endpoints. */
const triesUs = 200_000_000;

export function auditNewcomers({ scene, applicants }: GroundTruth, { members, quietUs }: Audit): void {
  const isWhole = members.every((one) =>
    one.status()?.bolts.every(({ id }) => members.some((other) => other.id === id)),
  );
  if (!scene.judges("P6 all members run", isWhole)) return;
  for (const { envoy, key } of applicants.all()) {
    const last = key.lastAnswer;
    const { endpoints, token } = envoy.enrollment;
    const canHear = envoy.isHealthy() && envoy.lostAnswerType === null;
    if (envoy.saved !== null || !scene.judges("P6 a newcomer can hear its answer", canHear)) continue;
    if (envoy.bannedUs < Infinity) continue;
    // The reply is for a hostname that it no longer asks for, if its disk was restored to before its enrollment.
    if (last?.reply.type === "enrolled" && last.reply.assignment.message.hostname !== last.request.hostname) continue;
    const isOpen = endpoints.every(({ bolt, addresses, tlsPin }) =>
      members.some(
        (one) =>
          one.id === bolt &&
          one.status()?.genesis === token.message.genesis &&
          tlsPin === one.config.tlsPin &&
          addresses[0] === one.config.addresses.grpc[0],
      ),
    );
    if (isOpen && quietUs >= (triesUs * endpoints.length) / 3 + 60_000_000 && !lasting.test(envoy.refusal ?? ""))
      scene.fail("P6", null, `${envoy.hostname} still asks to enroll; the last answer was ${envoy.refusal ?? "none"}`);
  }
}
