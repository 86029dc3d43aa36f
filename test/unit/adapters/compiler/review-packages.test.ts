/** What a publish says of the versions of packages. */
import { expect, test } from "vitest";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";

function refusedAt(fields: object, variables: object = {}): string[] {
  const result = readStacks(
    [
      { path: "envoys.vgo", text: JSON.stringify([{ match: "*", crates: ["a"], variables }]) },
      { path: "configcrates/a.vgo", text: JSON.stringify({ resources: [{ package: "nginx", ...fields }] }) },
    ],
    "stacks",
  );
  return result.ok ? [] : result.problems.map(({ path }) => path);
}

test.each(["latest", "1.22.*", ">= 1.22", "~1.22", "v1.22"])("the version %s is refused", (version) => {
  expect(refusedAt({ version })).toEqual(["resources[0].version"]);
  expect(refusedAt({ version: "{{ version }}" }, { version })).toEqual(["resources[0].version"]);
});

test("exact versions pass, and so does one that is never installed", () => {
  for (const version of ["7", "1:9.2p1-2+deb12u3", "1.26.0-1~{{ envoy.system }}"])
    expect(refusedAt({ version }), version).toEqual([]);
  expect(refusedAt({ version: "latest", ensure: "absent" })).toEqual([]);
});
