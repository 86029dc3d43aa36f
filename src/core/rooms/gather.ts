/** A question to several members as a room sees it: its kinds with their bounds, the replies, and who is missing. */
import type { BoltId } from "../kernel/id.ts";
import type { PeerReply, PeerRequest } from "../protocol/peer.ts";
import { nameOf } from "../roster/names.ts";

export interface GatherLimits {
  /** Open questions at once, and the replies that they wait for together. */
  readonly questions: number;
  readonly replies: number;
  /** For each call. */
  readonly timeoutMs: number;
  /** A bolt without an open stream is missing at once. */
  readonly linkedOnly?: true;
  /** A second question may follow, so bolts that have replied still count. */
  readonly asksTwice?: true;
}

export type GatherKind =
  "views" | "records" | "push" | "envoys" | "runs" | "failures" | "publish" | "heads" | "probe" | "journal" | "chains";

/** Each kind has bounds of its own, so that many questions of one keep out none of another. */
export const gatherLimits: Readonly<Record<GatherKind, GatherLimits>> = {
  views: { questions: 64, replies: 8_192, timeoutMs: 3_000, asksTwice: true },
  records: { questions: 64, replies: 4_096, timeoutMs: 5_000, linkedOnly: true },
  // Longer than a push takes.
  push: { questions: 64, replies: 4_096, timeoutMs: 20_000 },
  envoys: { questions: 256, replies: 8_192, timeoutMs: 3_000 },
  runs: { questions: 256, replies: 8_192, timeoutMs: 3_000 },
  failures: { questions: 16, replies: 16_384, timeoutMs: 3_000 },
  publish: { questions: 8, replies: 8_192, timeoutMs: 3_000 },
  heads: { questions: 16, replies: 16_384, timeoutMs: 3_000, linkedOnly: true },
  journal: { questions: 64, replies: 4_096, timeoutMs: 3_000 },
  chains: { questions: 4, replies: 4_096, timeoutMs: 10_000 },
  probe: { questions: 16, replies: 48, timeoutMs: 3_000 },
};

export interface Question {
  readonly kind: GatherKind;
  /** All members unless given. This bolt is never called: its reply is `own`, or comes by `addReply`. */
  readonly bolts?: readonly BoltId[];
  readonly request: PeerRequest | ((bolt: BoltId) => PeerRequest);
  readonly own?: PeerReply;
  /** Agents are many, so their questions get half of the bounds and leave the rest to operators (EN-8). */
  readonly isForAgent?: true;
}

/** The reply of one bolt; null, with `failure`, when none came. */
export interface MemberReply {
  readonly bolt: BoltId;
  readonly reply: PeerReply | null;
  readonly failure?: string;
}

/** The word for people about a bolt that did not give the requested reply. */
export function whyMissing({ failure }: MemberReply): string {
  return failure ?? "refused";
}

/** Names of the bolts without a reply of this kind. */
export function missingBolts(
  replies: readonly MemberReply[],
  wanted: PeerReply["type"],
  world: Parameters<typeof nameOf>[0],
): readonly string[] {
  return replies.filter(({ reply }) => reply?.type !== wanted).map(({ bolt }) => nameOf(world, bolt));
}
