/**
 * The unions of all requests that operators send to a bolt (through vigocli, the REST API or a scenario), and of all
 * answers. Each feature declares its own in its file. A request with `dryRun` takes the same path as a real one, and
 * stops before the first lasting effect.
 */
import type { Refusal } from "../kernel/refusal.ts";
import type { SignedRow } from "../roster/row.ts";
import type { EnrollmentTokenAnswer, EnrollmentTokenRequest } from "./enrollment-tokens.ts";
import type { EnvoysAnswer, EnvoysRequest } from "./envoys.ts";
import type { JournalAnswer, JournalRequest } from "./journal.ts";
import type { LicenseAnswer, LicenseRequest } from "./license.ts";
import type { MembershipAnswer, MembershipRequest } from "./membership.ts";
import type { CopyAnswer, CopyRequest } from "./copy.ts";
import type { UpgradeAnswer, UpgradeRequest } from "./upgrades.ts";
import type { PlacementAnswer, PlacementRequest } from "./moves.ts";
import type { PolicyAnswer, PolicyRequest } from "./policy.ts";
import type { PushAnswer, PushRequest } from "./push.ts";
import type { RolloutAnswer, RolloutRequest } from "./rollouts.ts";
import type { RunsAnswer, RunsRequest } from "./runs.ts";
import type { StatusAnswer, StatusRequest } from "./status.ts";
import type { RecoveryAnswer, RecoveryRequest } from "./recovery.ts";
import type { RemovalsUndone, UndoRemovals } from "./removals.ts";
import type { PauseAnswer, PauseRequest } from "./pauses.ts";
import type { FutureAnswer, FutureRequest } from "./future.ts";
import type { AcceptRestore, RestoreAccepted } from "./restore.ts";
import type { Banned, BanRequest } from "./ephemeral.ts";
import type { PreviewAnswer, PreviewRequest } from "./server-changes.ts";

export type AdminRequest =
  | MembershipRequest
  | RecoveryRequest
  | StatusRequest
  | PreviewRequest
  | PolicyRequest
  | RolloutRequest
  | PauseRequest
  | JournalRequest
  | CopyRequest
  | LicenseRequest
  | EnrollmentTokenRequest
  | PushRequest
  | UpgradeRequest
  | PlacementRequest
  | UndoRemovals
  | BanRequest
  | AcceptRestore
  | FutureRequest
  | EnvoysRequest
  | RunsRequest;

export type AdminAnswer =
  | MembershipAnswer
  | RecoveryAnswer
  | StatusAnswer
  | PreviewAnswer
  | PolicyAnswer
  | RolloutAnswer
  | PauseAnswer
  | JournalAnswer
  | CopyAnswer
  | LicenseAnswer
  | EnrollmentTokenAnswer
  | PushAnswer
  | UpgradeAnswer
  | PlacementAnswer
  | RemovalsUndone
  | Banned
  | RestoreAccepted
  | FutureAnswer
  | EnvoysAnswer
  | RunsAnswer
  | { readonly type: "refused"; readonly refusal: Refusal; readonly row: SignedRow | null };
