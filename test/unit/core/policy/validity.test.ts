/** What no bolt serves, and what a policy changes of the one before it. */
import { expect, test } from "vitest";
import { policyDifference } from "../../../../src/core/policy/difference.ts";
import type { Crate, Policy } from "../../../../src/core/policy/policy.ts";
import { policyFault } from "../../../../src/core/policy/validity.ts";

const crate = (name: string, content = "", path = "/etc/motd"): Crate => ({
  name,
  variables: [],
  resources: [
    {
      kind: "file",
      path,
      ensure: "present",
      content,
      mode: null,
      owner: null,
      group: null,
      dependsOn: [],
      notify: [],
    },
  ],
});
const line = (match: string, ...crates: string[]): Policy["lines"][number] => ({ match, crates, variables: [] });
const policy = (changes: Partial<Policy> = {}): Policy => ({
  lines: [line("web*", "web")],
  crates: [crate("web")],
  sources: [
    { path: "envoys.vgo", text: "" },
    { path: "configcrates/web.vgo", text: "" },
  ],
  ...changes,
});

test("PO-6 T42 names lead somewhere and paths stay in their folder", () => {
  expect(policyFault(policy())).toBeNull();
  const source = (path: string): Partial<Policy> => ({ sources: [{ path, text: "" }] });
  const bad: readonly Partial<Policy>[] = [
    { lines: [line("web*", "other")] },
    { lines: [line("web[", "web")] },
    { crates: [crate("web"), crate("web")] },
    { crates: [crate("web"), crate("../x")] },
    ...["/etc/passwd", "../envoys.vgo", "configcrates/../../x.vgo", "configcrates/.vgo", "configcrates/a/b.vgo"].map(
      source,
    ),
    { sources: [...policy().sources, { path: "envoys.vgo", text: "" }] },
  ];
  for (const changes of bad) expect(policyFault(policy(changes))).not.toBeNull();
});

test("PO-17 T13 T47 a policy whose variables would fill the memory is served by nobody, and is judged unfilled", () => {
  const long = "x".repeat(4_096);
  const bomb = crate("web", "{{a}}".repeat(50_000));
  const given = (value: string): Policy["lines"][number] => ({ ...line("web*", "web"), variables: [["a", value]] });
  expect(policyFault(policy({ lines: [given("12345")], crates: [bomb] }))).toBeNull();
  expect(policyFault(policy({ lines: [given(long)], crates: [bomb] }))).toContain("204800000 bytes");
  expect(policyFault(policy({ crates: [{ ...bomb, variables: [["a", long]] }] }))).toContain("crate web");
  const path = policy({ crates: [{ ...crate("web", "", "/{{ a }}"), variables: [["a", long]] }] });
  expect(policyFault(path)).toContain("4097 bytes");
  const parts = Array.from({ length: 5 }, (_, at) => crate(`part${at}`, "{{a}}".repeat(60), `/${at}`));
  const all = { ...line("web*", ...parts.map(({ name }) => name)), variables: [["a", long]] as const };
  expect(policyFault(policy({ lines: [all], crates: parts }))).toContain("of 1048576");
  expect(policyFault(policy({ lines: [{ ...all, crates: all.crates.slice(1) }], crates: parts }))).toBeNull();
  const often = line("web*", ...Array.from({ length: 1_001 }, () => "web"));
  expect(policyFault(policy({ lines: [often] }))).toContain("1001 resources");
});

test("what is published is told as lines, crates and resources that came, went and changed", () => {
  expect(policyDifference(policy(), policy())).toEqual({ changes: [], more: 0 });
  const after = policy({
    lines: [line("db*", "db"), line("web*", "web", "db")],
    crates: [crate("web", "hello"), crate("db", "", "/etc/db")],
  });
  expect(policyDifference(policy(), after).changes).toEqual([
    { what: "added", of: "line", name: "db*" },
    { what: "changed", of: "line", name: "web*" },
    { what: "changed", of: "crate", name: "web" },
    { what: "changed", of: "resource", name: "web: file /etc/motd" },
    { what: "added", of: "crate", name: "db" },
    { what: "added", of: "resource", name: "db: file /etc/db" },
  ]);
  const lines = [line("b*", "web"), line("a*", "web")];
  const turned = policyDifference(policy({ lines }), policy({ lines: [...lines].reverse() }));
  expect(turned.changes).toEqual([{ what: "changed", of: "line", name: "order" }]);
  const many = Array.from({ length: 205 }, (_, at) => line(`h${at}`, "web"));
  const told = policyDifference(null, policy({ lines: many }));
  expect({ changes: told.changes.length, more: told.more }).toEqual({ changes: 200, more: 7 });
});
