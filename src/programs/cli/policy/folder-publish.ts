/**
 * `config publish --stacks DIR` without authors. The folder is read and checked on this machine, and the server gets
 * the encoded policy and the files that it lacks:
 *
 *   dry run at the bolt --> confirmation --> upload of files --> publish
 */
import { stacksReader, type FileReader } from "../../../adapters/compiler/pull.ts";
import { withWarnings } from "../../../adapters/compiler/rollout.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { encodePolicy } from "../../../core/policy/codec.ts";
import { filesOf } from "../../../core/policy/file-source.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import type { FileSource } from "../../../core/policy/resource.ts";
import { sourceChanged } from "../../../core/rooms/policy/policy/refusals.ts";
import { lastRelease } from "../../../core/kernel/oldest-peer.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { fetchVersion, readOwnStacks, requireEditions } from "../authors/live.ts";
import { askStatus } from "../members/status.ts";
import { refusalIn, type Session } from "../session.ts";
import { serverReader } from "./policy-diff.ts";
import {
  confirmPublish,
  showDryRun,
  showPublished,
  deliveryOf,
  type Published,
  type PublishOptions,
} from "./publish-output.ts";

export async function publishFromHere(
  session: Session,
  options: PublishOptions,
  path: string,
): Promise<Published | null> {
  const { message, leaveBehind, force, tree, on } = options;
  const { policy, warned } = readOwnStacks(path);
  // For 0.7.0, whose server does not ask for the edition of a crate.
  if ((await askStatus(session)).version?.startsWith(lastRelease) === true)
    requireEditions((await fetchVersion(session)).policy, policy);
  const folder = `${session.host.hostname}:${path}`.slice(0, 300);
  const input = {
    policy: toHex(encodePolicy(policy)),
    folder,
    message,
    leaveBehind,
    force,
    tree,
    ...(await deliveryOf(session, options)),
  };
  const send = async (more: object): Promise<Published> => {
    const answer = await session.ask("config-publish", { ...input, ...options.git, ...more }).catch(explain);
    return withWarnings(answer, warned);
  };
  const readFile: FileReader = async (file) => (await stacksReader(path)(file)) ?? serverReader(session)(file);
  const planned = await send({ dryRun: true, on });
  if (options.dryRun) return showDryRun(session, planned, readFile);
  try {
    await confirmPublish(session, planned, readFile, "Publish");
  } catch (caught) {
    explain(caught);
  }
  await sendFiles(session, policy, planned.preview?.lacking ?? [], readFile);
  return showPublished(
    session,
    await send({ after: session.options.yes === true ? undefined : planned.preview?.after }),
  );
}

/** Throws the refusal, in words that fit a folder on this machine. */
function explain(caught: unknown): never {
  const refusal = refusalIn(caught);
  if (refusal.code === "STACKS_BEHIND")
    throw new Refused({
      ...refusal,
      next: refusal.next?.replace(/config pull( --stacks DIR)?/u, pullHere) ?? pullHere,
    });
  throw caught;
}

const pullHere = "config pull --stacks DIR";

/**
 * Small files go side by side, so that they do not wait for each other's round trips. They then share the line, and the
 * server ends a request that is too slow. So a batch has no more bytes than the last one would have moved in `ms`.
 */
const batchLimits = { files: 16, firstBytes: 65_536, bytes: 1_048_576, ms: 10_000 } as const;

/** Uploads the files of the policy that have these digests, each once. */
export async function sendFiles(
  session: Session,
  policy: Policy,
  digests: readonly string[],
  readFile: FileReader,
): Promise<void> {
  const wanted = new Set(digests);
  const files = filesOf(policy).filter(({ digest }) => wanted.delete(digest));
  const isBase64 = sizeOf(files) > batchLimits.bytes;
  const send = async (file: FileSource): Promise<void> => {
    const bytes = await readFile(file);
    if (bytes === null) throw new Refused(sourceChanged(file.path));
    const input = isBase64 ? { bytes: Buffer.from(bytes).toString("base64"), isBase64 } : { bytes: toHex(bytes) };
    await session.ask("config-upload", input);
  };
  for (let roomBytes: number = batchLimits.firstBytes; files.length > 0;) {
    let count = Math.min(files.length, batchLimits.files);
    while (count > 1 && sizeOf(files.slice(0, count)) > roomBytes) count--;
    const batch = files.splice(0, count);
    const beganMs = session.host.nowMs();
    await Promise.all(batch.map(send));
    const tookMs = Math.max(1, session.host.nowMs() - beganMs);
    roomBytes = Math.min(batchLimits.bytes, (sizeOf(batch) * batchLimits.ms) / tookMs);
  }
}

function sizeOf(files: readonly FileSource[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
