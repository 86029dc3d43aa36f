/** Finds out under which key and names the journals may know a machine. */
import { parseEnvoyId } from "../../../core/kernel/id.ts";
import { done, type Outcome } from "../../../core/kernel/refusal.ts";
import { isHostname } from "../../../core/pattern/hostname.ts";
import { renameIn, searchLimits, type SoughtEnvoy } from "../../../core/protocol/journal-search.ts";
import { journalLimits } from "../../../core/protocol/journal.ts";
import type { AskBolt } from "../server-parts.ts";
import { findMachine } from "./named-machine.ts";

/** `text` is as for `findMachine`, or a hostname that the machine had before, or the whole key of a forgotten one. */
export async function soughtEnvoy(text: string, ask: AskBolt): Promise<Outcome<SoughtEnvoy>> {
  const found = await findMachine(text, ask);
  if (!found.ok) {
    const key = parseEnvoyId(text.toLowerCase());
    return key === undefined ? found : done(await withNames({ hostname: null, key, bolt: null, earlier: [] }, ask));
  }
  const { machine, bolt } = found.value;
  const sought = { hostname: machine.hostname, key: machine.envoy, bolt, earlier: [] };
  if (sought.key !== null) return done(await withNames(sought, ask));
  const isMeant = (name: string): boolean => `${name}.`.startsWith(`${machine.hostname}.`);
  const key = (await renamesOf(sought, ask)).find(({ from, to }) => isMeant(from) || isMeant(to))?.key;
  return key === undefined ? done(sought) : soughtEnvoy(key, ask);
}

/** Adds the earlier names of a machine with a key, and its last name if no bolt knows that. */
async function withNames(sought: SoughtEnvoy, ask: AskBolt): Promise<SoughtEnvoy> {
  const renames = (await renamesOf(sought, ask)).filter(({ key }) => key === sought.key);
  const hostname = sought.hostname ?? renames.map(({ to }) => to).find(isHostname) ?? null;
  const earlier = renames.flatMap(({ from, wallMs }) =>
    isHostname(from) ? [{ hostname: from, untilMs: wallMs }] : [],
  );
  return { ...sought, hostname, earlier: earlier.slice(0, searchLimits.earlierNames).reverse() };
}

/** The newest renames that mention the machine, the newest first. */
async function renamesOf(
  envoy: SoughtEnvoy,
  ask: AskBolt,
): Promise<readonly { readonly from: string; readonly to: string; readonly key: string; readonly wallMs: number }[]> {
  const page = await ask("journal", {
    type: "journal-list",
    bolt: null,
    kind: "event",
    verb: "envoy-renamed",
    result: null,
    actor: null,
    sinceMs: null,
    beforeMs: null,
    cursor: null,
    isForward: false,
    limit: journalLimits.page,
    envoy,
  });
  return (page.type === "journal-entries" ? page.entries : []).flatMap(({ detail, wallMs }) => {
    const rename = renameIn(detail);
    return rename === null || parseEnvoyId(rename.key) === undefined ? [] : [{ ...rename, wallMs }];
  });
}
