/** Finds the machine that a question names by its hostname, its short name or its key. It need not be enrolled. */
import { isKeyBeginning } from "../../../core/fleet-model/record.ts";
import { parseEnvoyId, type BoltId } from "../../../core/kernel/id.ts";
import { done, refused, type Outcome } from "../../../core/kernel/refusal.ts";
import { parseHostname, type Hostname } from "../../../core/pattern/hostname.ts";
import { allEnvoys, firstPageRequest } from "../../../core/protocol/envoys.ts";
import type { NamedMachine } from "../../../core/protocol/policy.ts";
import type { AskBolt } from "../server-parts.ts";

export interface FoundMachine {
  readonly machine: NamedMachine;
  /** The bolt that it belongs to; null unless it is in the fleet. */
  readonly bolt: BoltId | null;
}

const namedMax = 5;
const states = {
  served: "enrolled",
  promised: "expected",
  removed: "removed",
  "unknown to its owner": "expected",
} as const;

/** Refuses a text that is no hostname, a short name of several machines, and a key that no bolt knows. */
export async function findMachine(text: string, ask: AskBolt): Promise<Outcome<FoundMachine>> {
  const located = await ask("local admin", { type: "where", envoy: text });
  if (located.type === "refused" && located.refusal.code === "ENVOY_AMBIGUOUS") return refused(located.refusal);
  const where = located.type === "where" ? located.where : null;
  if (where !== null && where.found !== null) {
    const { hostname, envoy, state, bolt } = where.found;
    return done({ machine: { hostname, envoy, state: states[state] }, bolt: state === "removed" ? null : bolt });
  }
  if (isKey(text)) {
    const message = "No bolt that answers has an envoy with this key.";
    return refused({ code: "ENVOY_UNKNOWN", message, value: text, next: "try again with the machine's hostname" });
  }
  const hostname = parseHostname(text);
  if (!hostname.ok) return hostname;
  const longer = await withShortName(hostname.value, ask);
  if (longer.length > 1) {
    const more = longer.length > namedMax ? " and more" : "";
    const names = longer.slice(0, namedMax).map(({ machine }) => machine.hostname);
    const message = `Several envoys have this short name: ${names.join(", ")}${more}.`;
    return refused({ code: "ENVOY_AMBIGUOUS", message, value: text, next: "try again with the full hostname" });
  }
  const state = where?.missing.length === 0 ? "not enrolled" : "unknown";
  return done(longer[0] ?? { machine: { hostname: hostname.value, envoy: null, state }, bolt: null });
}

function isKey(text: string): boolean {
  return isKeyBeginning(text.toLowerCase()) || parseEnvoyId(text.toLowerCase()) !== undefined;
}

/** The first envoys whose hostname begins with these one or two labels. */
async function withShortName(short: Hostname, ask: AskBolt): Promise<readonly FoundMachine[]> {
  if (short.split(".").length > 2) return [];
  const list = await ask("local admin", {
    ...firstPageRequest("fanout"),
    filter: { ...allEnvoys, hostname: `${short}.*` },
    limit: namedMax + 1,
  });
  const envoys = list.type === "envoys" ? list.envoys : [];
  return envoys.map(({ hostname, envoy, bolt }) => ({ machine: { hostname, envoy, state: "enrolled" }, bolt }));
}
