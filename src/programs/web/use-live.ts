/** A live answer for as long as a part of the page shows it. */
import { useEffect, useMemo } from "preact/hooks";
import { live, type Live } from "./live.ts";

/** Asks anew when `key` changes, which names the question. */
export function useLive<Value>(question: () => Promise<Value>, key: string): Live<Value> {
  const answer = useMemo(() => live(question), [key]);
  useEffect(() => answer.leave, [answer]);
  return answer;
}
