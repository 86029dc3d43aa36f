/** The words of settings in any letter case: in server.yaml, in its schema for editors, and as options. */
import { expect, test } from "vitest";
import { z } from "zod";
import { parse } from "yaml";
import { serverJsonSchema } from "../../../../src/adapters/config/schema.ts";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { run, runAt, statusAnswer } from "../../../support/cli-world.ts";

const read = (text: string) => readServerConfig(text, "server.yaml", { hostname: "east.example.com", folder: "/" });

/** Each word stands in angle brackets. */
const sample = `
server: {hostname: <auto>, web_listen: <off>, data_dir: Data}
spanner:
  mode: <spanner>
  spanner_id: Prod
  take_rest: <true>
  fallback_admin: <fanout>
  transport: {multicast: <off>, interface: <auto>}
policy: {accept: <all>}
license: {mode: <aggregate>}
peers: {standby: west, sync: <one>}
database: {driver: <sqlite>}
checks: {backup_age: <off>}
log: {level: <debug>, format: <json>}
sign_in:
  jobs:
    - kind: <other>
      issuer: https://ci.example.com
      rules: [{name: Deploy, role: <viewer>, claims: {sub: Viewer, flag: "True"}}]
`;
const spelled = (spell: (word: string) => string): string =>
  sample.replace(/<(\w+)>/gu, (_, word: string) => spell(word));

test("every word of server.yaml means the same in any case, and other texts keep theirs", () => {
  const usual = read(spelled((word) => word));
  expect(usual).toMatchObject({ ok: true, config: { spannerId: "Prod", dataDir: "/Data", logLevel: "debug" } });
  expect(JSON.stringify(usual)).toContain('{"sub":"Viewer","flag":"True"}');
  expect(read(spelled((word) => word.toUpperCase()))).toEqual(usual);
  expect(read(spelled((word) => word.charAt(0) + word.slice(1).toUpperCase()))).toEqual(usual);
});

test("a wrong word is shown as it was typed", () => {
  expect(read("log: {level: INFOS}")).toMatchObject({ problems: [{ value: '"INFOS"', suggestion: "info" }] });
});

test("editors take the words in any case too, and no others", () => {
  const editor = z.fromJSONSchema(serverJsonSchema() as z.core.JSONSchema.JSONSchema);
  expect(editor.safeParse(parse(spelled((word) => word.toUpperCase()))).error).toBeUndefined();
  expect(editor.safeParse({ log: { level: "INFOS" } }).success).toBe(false);
});

test("the words of options are taken in any case", async () => {
  const { code, out } = await runAt("spanner bolt list -o JSON --color Never", () => statusAnswer({}));
  expect([code, out.charAt(0)]).toEqual([0, "["]);
  expect((await run("envoys list --source FANOUT --help")).code).toBe(0);
  expect((await run("envoys list --source FANOUTS --help")).code).toBe(2);
});

test("a number in quotes is the number, unless a text is allowed there too", () => {
  const rule = (id: string): string =>
    `sign_in: {jobs: [{kind: other, issuer: "https://ci.example.com", rules: [{name: a, role: viewer, claims: {sub: x, id: ${id}}}]}]}`;
  const plain = read(`policy: {keep: 50}\nspanner: {transport: {multicast_port: 1600}}\n${rule('"007"')}`);
  expect(JSON.stringify(plain)).toContain('"007"');
  expect(read(`policy: {keep: "50"}\nspanner: {transport: {multicast_port: '1600'}}\n${rule('"007"')}`)).toEqual(plain);
  expect(read('policy: {keep: "many"}').ok).toBe(false);
});
