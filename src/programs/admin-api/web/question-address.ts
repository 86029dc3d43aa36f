/** Finds the verb and input of a REST address, for the live queries that pages send over their socket. */
import { parse } from "node:querystring";
import { refused, type Outcome } from "../../../core/kernel/refusal.ts";
import { nothingHere, unreadable } from "../http/http-errors.ts";
import { inputPart, validateInput } from "../verb-schema.ts";
import { verbNames, verbs, type VerbName } from "../verbs.ts";

export interface Question {
  readonly name: VerbName;
  readonly input: object;
}

/** Verbs that only read; fixed paths first, as a router finds them. */
const routes = verbNames
  .filter((name) => verbs[name].method === "GET")
  .map((name) => {
    const { path } = verbs[name];
    const pattern = new RegExp(`^${path.replace(/\{(\w+)\}/gu, "(?<$1>[^/]+)")}$`, "u");
    return {
      name,
      pattern,
      isFixed: !path.includes("{"),
      params: inputPart(name, "path"),
      rest: inputPart(name, "rest"),
    };
  })
  .sort((a, b) => Number(b.isFixed) - Number(a.isFixed));

/** `address`: path and query below /api/v1. It is validated as its route would validate it (AM-2). */
export function readQuestion(address: string): Outcome<Question> {
  const [path = ""] = address.split("?", 1);
  for (const { name, pattern, params, rest } of routes) {
    const found = pattern.exec(path);
    if (found === null) continue;
    const named = decoded(found.groups ?? {});
    if (named === null) return refused(unreadable("FST_ERR_BAD_URL"));
    const inPath = validateInput(params, named);
    if ("error" in inPath) return refused(inPath.error.refusal);
    const inQuery = validateInput(rest, { ...parse(address.slice(path.length + 1)) });
    if ("error" in inQuery) return refused(inQuery.error.refusal);
    return { ok: true, value: { name, input: { ...(inQuery.value as object), ...(inPath.value as object) } } };
  }
  return refused(nothingHere);
}

function decoded(groups: Readonly<Record<string, string>>): object | null {
  try {
    return Object.fromEntries(Object.entries(groups).map(([name, text]) => [name, decodeURIComponent(text)]));
  } catch {
    return null;
  }
}
