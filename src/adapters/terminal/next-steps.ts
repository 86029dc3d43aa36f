/** What to do about a code, for refusals that name no next step of their own, as many between bolts do (CL-35). */
import { newKey } from "../../core/rooms/membership/refusals.ts";

const again = "the same command again in a few seconds; if it lasts, vigocli doctor on that server";
const status = "vigocli spanner status";
const members = "vigocli spanner bolt list";
const versions = "compare vigocli --version with vigosrv --version there; check that --server names a vigosrv";

const nextSteps: Readonly<Record<string, string>> = {
  ANSWER_INVALID: versions,
  BACKUP_FAILED: "read the server's log, then vigocli backup create again",
  BOLT_UNKNOWN: members,
  BUSY: again,
  DRAINING: "vigocli spanner bolt drain-status BOLT; vigocli spanner bolt activate BOLT ends the drain",
  ENVOY_REMOVED: "vigocli envoys list",
  FILE_MISSING: "check the path",
  FOREIGN_SPANNER: "vigocli doctor",
  INVITE_UNKNOWN: "vigocli spanner invite list",
  KEY_REJECTED: "let bolts reach each other's TCP port directly, then vigocli doctor",
  LICENSE_CORRUPT: "copy the file again, then vigocli license install FILE",
  LICENSE_LIMIT: "vigocli license explain",
  LICENSE_REFUSED: "vigocli license status",
  NOT_A_MEMBER: status,
  NOT_FENCED: `${status}; a bolt that was cut off learns of its fence once its links are up`,
  NOT_SUPPORTED: "upgrade that server, or ask another with --server",
  NO_TARGET: `${status}; start or activate a bolt that is to take it`,
  PEER_BUSY: again,
  RELOAD_REFUSED: "vigocli config validate; the server's log has more",
  REMEMBERING: again,
  REMOVED: newKey,
  ROWS_WAIT: again,
  SESSION_UNKNOWN: "vigocli web sessions",
  SPANNER_FULL: `${members}, and remove those that are gone`,
  STANDBY_AWAITED: "vigocli peer status",
  TARGET_IS_SOURCE: `name another bolt with --to; ${members} shows them`,
  TARGET_NOT_A_MEMBER: members,
  TOO_MANY_ENVOYS: "vigocli envoys remove those that are gone, or give some of its patterns to another bolt",
  UNAUTHORISED: "vigocli login, with a token from vigocli auth token create on that server",
  VERSION_UNSUPPORTED: "upgrade the older of the two bolts",
  VOUCHER_UNHEARD: again,
  WITHDRAWN: `${status}; if the change is missing, the same command again`,
  WRONG_SPANNER: "compare spanner_id in server.yaml with that of the other bolt",
};

export function usualNextStep(code: string): string | undefined {
  return Object.hasOwn(nextSteps, code) ? nextSteps[code] : undefined;
}
