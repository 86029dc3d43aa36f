/**
 * Keeps a bolt of 0.1.0 from taking a machine back to an older version (WV-117). Such a bolt cannot read a version with
 * a plan or another feature of 0.2.0, and serves the last one that it can read. To a machine that has the later
 * version, that is a rollback which nobody has ordered, so the agent refuses it. The agent recognizes such a bolt
 * because it sends no stamp. Any later bolt sees by itself whether the machine is ahead of it.
 */
import type { VersionStamp, Served } from "../fleet-model/agent.ts";
import { readStampHead } from "../fleet-model/stamp-head.ts";
import { decoding, Malformed, Reader } from "../kernel/bytes.ts";
import { fromHex } from "../kernel/hex.ts";
import type { RowId } from "../kernel/id.ts";
import { codedLine } from "../kernel/refusal.ts";
import type { RefusedPolicy } from "./machine.ts";

/**
 * Null if the reply may be taken. `stamp` is the one that the agent holds, and `genesis` names its present spanner,
 * since the numbers of two spanners cannot be compared. With authors, their numbers decide instead.
 */
export function whyOlder(
  { version, mark: given, checked }: Extract<Served, { type: "policy" }>,
  stamp: VersionStamp,
  genesis: RowId | undefined,
): RefusedPolicy | null {
  if (given !== undefined || checked !== undefined || stamp === "") return null;
  const held = decoding(() => readStampHead(new Reader(fromHex(stamp))));
  if (held instanceof Malformed || !held.needsStampLevel || genesis?.startsWith(held.genesis) !== true) return null;
  if (version >= held.version) return null;
  const cause = `This machine's bolt is too old to read version ${held.version} and serves version ${version}`;
  const next =
    "upgrade the bolt, or publish a version that it can read. " +
    `To apply version ${version} anyway, use vigocli force-push`;
  return { version, why: codedLine("POLICY_OLDER", `${cause}, so this machine keeps what it has. Next: ${next}`) };
}
