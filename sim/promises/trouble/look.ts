/** One look at a running server, as by `spanner status` and `doctor`, with what the judges of P10 compare it to. */
import type { CheckName } from "../../../src/adapters/status/check-names.ts";
import type { Finding } from "../../../src/adapters/status/finding.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { Judges } from "../../invariants/oracle.ts";
import type { SimProcess } from "../../world/process.ts";
import type { History } from "../history.ts";
import type { Environment } from "./environment.ts";

export interface Look {
  readonly server: SimProcess;
  readonly status: StatusReport;
  /** The checks that are not ok, by name. */
  readonly problems: ReadonlyMap<string, Finding>;
  readonly environment: Environment;
  readonly history: History;
  readonly judges: Judges;
  /** Reports a broken promise unless `holds`. The text is made only then. */
  readonly expect: (holds: boolean, text: () => string) => void;
}

/** `why` is the trouble that the check has to show. */
export function expectCheck(look: Look, check: CheckName, why: string, result?: Finding["result"]): void {
  const found = look.problems.get(check);
  const isShown = found !== undefined && found.result === (result ?? found.result);
  look.expect(isShown, () => `${why}, and the check ${check} is ${found?.result ?? "ok"}`);
}

export function expectNoCheck(look: Look, check: CheckName): void {
  const found = look.problems.get(check);
  look.expect(found === undefined, () => `nothing is wrong, and the check ${check} says: ${found?.says ?? ""}`);
}
