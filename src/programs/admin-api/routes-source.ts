/**
 * The text of gen/routes.ts, which `npm run generate` writes. Clients take the routes of the verbs from there, because
 * loading the declarations themselves would build every schema at each start of vigocli.
 */
import { answersOf } from "./verb.ts";
import { verbNames, verbs } from "./verbs.ts";

export function routesSource(): string {
  const lines = verbNames.map((name) => {
    const { method, path, role } = verbs[name];
    const answers = answersOf(verbs[name]).map(({ shape }) => shape.answer.value);
    return `  "${name}": ${JSON.stringify({ method, path, role, answers, onlyReads: method === "GET" })},\n`;
  });
  return `/** The routes of the verbs. \`npm run generate\` writes this file from ../verbs: do not edit it. */
export const routes = {
${lines.join("")}} as const;
`;
}
