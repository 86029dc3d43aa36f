/**
 * What the search text of the list of envoys means: an address, or else a part of hostnames, or else of the hostnames
 * that machines give themselves. Those are far slower to search, so that is tried only when the list is empty.
 */
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { addressCondition, nodenameCondition, searchPattern } from "../../core/fleet-model/fact-filter.ts";
import { parsePattern } from "../../core/pattern/glob.ts";
import { ask } from "./ask.ts";
import { useLive } from "./live.ts";

const everyMs = 10_000;

/** A text that was found in a nodename and in no hostname. No hostname can have a longer one either. */
const inNodenames = signal<string | null>(null);

/** The condition on facts that the search text stands for; none if it is sought in hostnames. */
export function searchedFact(chosen: URLSearchParams): readonly string[] {
  const text = chosen.get("q") ?? "";
  const isNodename = inNodenames.value !== null && text.includes(inNodenames.value);
  const condition = addressCondition(text) ?? (isNodename ? nodenameCondition(text) : null);
  return condition === null ? [] : [condition];
}

/** For an empty list: turns the search to nodenames if only they have its text. True until that is known. */
export function useNodenameSearch(chosen: URLSearchParams): boolean {
  const text = chosen.get("q") ?? "";
  const fact = searchedFact(chosen).length === 0 ? nodenameCondition(text) : null;
  const answer = useLive(() => isOnlyInNodenames(searchPattern(text), fact), fact ?? "", everyMs);
  const isFound = fact === null ? false : answer.value.value;
  useEffect(() => {
    if (isFound === true) inNodenames.value = text;
  }, [isFound, text]);
  return isFound !== false && answer.trouble.value === null;
}

async function isOnlyInNodenames(hostname: string, fact: string | null): Promise<boolean> {
  if (parsePattern(hostname).ok && (await ask("envoy-counts", { hostname })).total > 0) return false;
  return (await ask("envoy-counts", { fact })).total > 0;
}
