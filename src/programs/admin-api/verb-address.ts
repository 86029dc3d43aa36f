/** Builds the address of a verb from its input, for vigocli and for the pages. */
import { routes } from "./gen/routes.ts";
import type { VerbName } from "./verbs.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The path below /api/v1 with its parameters filled in, and the rest of the input, which is the query or the body. */
export function fillPath(name: VerbName, input: object): { readonly path: string; readonly rest: Fields } {
  const rest: Record<string, unknown> = { ...input };
  const path = routes[name].path.replace(/\{(\w+)\}/gu, (_whole, parameter: string) => {
    const value = rest[parameter];
    delete rest[parameter];
    return encodeURIComponent(String(value));
  });
  return { path, rest };
}

/** The query with its question mark, or nothing. Fields that are null are left out. */
export function queryOf(fields: Fields): string {
  const given = Object.entries(fields).filter(([, value]) => value !== null && value !== undefined);
  const query = new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)])).toString();
  return query === "" ? "" : `?${query}`;
}
