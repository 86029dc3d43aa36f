/** Saves the envoys of a filter as a CSV file. It fetches them page by page, so it takes a fleet of any size. */
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { shownState } from "../../adapters/wording/applied-text.ts";
import { csvRow } from "../../adapters/wording/csv-text.ts";
import { factText } from "../../adapters/wording/fact-text.ts";
import { pauseWords } from "../../adapters/wording/pause-text.ts";
import { factNames } from "../../core/policy/facts.ts";
import { wallText } from "../../core/kernel/time.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask, RefusedByServer, type Query } from "./ask.ts";
import { serverNowMs } from "./clock.ts";
import { State, countOf } from "./parts.tsx";

type Page = VerbAnswer<"envoys">;

const timeOf = (ms: number | null = null): string => (ms === null || ms === 0 ? "" : wallText(ms));

/** A cell is empty where the value is not known. */
const columns: Readonly<Record<string, (envoy: EnvoyJson, page: Page) => string>> = {
  hostname: ({ hostname }) => hostname,
  status: ({ status }) => status,
  drift: ({ drift }) => drift,
  reachability: (envoy) => shownState(envoy).reachability,
  last_seen: ({ envoy }, { lastSeen }) => timeOf(lastSeen?.[envoy]),
  last_run: ({ lastRunMs }) => timeOf(lastRunMs),
  policy_state: (envoy) => shownState(envoy).policyState,
  policy_version: ({ policyVersion }) => (policyVersion === 0 ? "" : String(policyVersion)),
  agent: ({ agent }) => agent?.version ?? "",
  bolt: ({ boltName }) => boltName,
  unserved: ({ unserved = "" }) => unserved,
  key: ({ envoy }) => envoy,
  ...Object.fromEntries(
    factNames.map((name) => [name, ({ facts }: EnvoyJson) => (facts ? factText(facts, name) : "")]),
  ),
  pauses: ({ pauses }) => pauseWords(pauses).join(", "),
};

export function Export({ filter, total }: { filter: Query<"envoy-counts">; total: number }): JSX.Element {
  /** The rows fetched so far; null while no export runs. */
  const [fetched, setFetched] = useState<number | null>(null);
  const [trouble, setTrouble] = useState<string | null>(null);
  const isCanceled = useRef(false);
  const save = async (): Promise<void> => {
    isCanceled.current = false;
    setTrouble(null);
    setFetched(0);
    const parts = [csvRow(Object.keys(columns))];
    const missing = new Set<string>();
    try {
      for await (const page of pagesOf(filter)) {
        if (isCanceled.current) return;
        parts.push(page.envoys.map((envoy) => csvRow(Object.values(columns).map((of) => of(envoy, page)))).join(""));
        for (const { name, source } of page.bolts) if (source === "missing") missing.add(name);
        setFetched((count) => (count ?? 0) + page.envoys.length);
      }
      const stamp = wallText(serverNowMs()).replaceAll(":", "");
      download(`envoys-${stamp}${missing.size > 0 ? "-incomplete" : ""}.csv`, parts);
      if (missing.size > 0) setTrouble(`The file lacks the envoys of ${[...missing].join(", ")}.`);
    } catch (caught) {
      setTrouble(`Nothing was saved. ${caught instanceof RefusedByServer ? caught.message : "No connection."}`);
    } finally {
      setFetched(null);
    }
  };
  return (
    <>
      {fetched === null ? (
        <button type="button" disabled={total === 0} onClick={() => void save()}>
          Export CSV
        </button>
      ) : (
        <button type="button" onClick={() => (isCanceled.current = true)}>
          Cancel export ({countOf(fetched)})
        </button>
      )}
      {trouble !== null && (
        <span role="alert">
          <State shape="warn">{trouble}</State>
        </span>
      )}
    </>
  );
}

/** By hostname, whatever the order on the page: only in that order does no envoy change its place meanwhile. */
async function* pagesOf(filter: Query<"envoy-counts">): AsyncGenerator<Page> {
  let cursor: string | null = null;
  do {
    const page: Page = await ask("envoys", { ...filter, cursor });
    yield page;
    cursor = page.next;
  } while (cursor !== null);
}

function download(name: string, parts: string[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "text/csv" }));
  link.download = name;
  link.click();
  // Some browsers read the address only after they have asked where to save.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
