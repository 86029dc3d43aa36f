/** Whatever a catalog of files, folders, links and lines says: what was made is found as it should be. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sortResources } from "../../src/core/policy/order.ts";
import { resourceId, type Resource } from "../../src/core/policy/resource.ts";
import { a, applyIn } from "../support/apply-catalog.ts";
import { sampled } from "../support/sampling.ts";

const name = fc.constantFrom("a", "b", "c", "ü");
/** Few paths, so that resources meet: a file where a folder is meant, a link on the way. */
const path = fc.array(name, { minLength: 1, maxLength: 3 }).map((names) => `/${names.join("/")}`);
const ensure = fc.constantFrom("present", "present", "present", "absent");
const mode = fc.constantFrom(null, "0600", "0755", "2775");
const text = fc.string({ unit: fc.constantFrom("x", "y", "\n", "ü", "{{{{", "\r"), maxLength: 12 });
const oneLine = fc.string({ unit: fc.constantFrom("x", "y", "ü", " "), minLength: 1, maxLength: 4 });
const target = fc.constantFrom("a", "/a", "../b", "/b/c", "../../../..", "./c/");

const resource: fc.Arbitrary<Resource> = fc.oneof(
  fc.record({ path, ensure, content: text, mode }).map((says) => a("file", says)),
  fc.record({ path, ensure, mode }).map((says) => a("directory", says)),
  fc.record({ path, ensure, target }).map((says) => a("symlink", says)),
  fc.record({ path, ensure, line: oneLine, replaces: fc.option(oneLine) }).map((says) => a("line", says)),
);

/** Resources that do not contradict each other: one for each path, as operators write them. */
const catalog = fc.uniqueArray(resource, {
  selector: (one) => ("path" in one ? one.path : ""),
  minLength: 1,
  maxLength: 10,
});

/** Several resources may have one path, and each finds what the others left. */
const meeting = fc.uniqueArray(resource, { selector: resourceId, minLength: 5, maxLength: 20, size: "max" });

test("RS-1 a second run finds ok what the first made, and a third what the second made", async () => {
  await fc.assert(
    fc.property(catalog, async (resources) => {
      await inRoot(async (root) => {
        const first = await resultsById(root, resources);
        if (haveOnePlace(root, resources)) return;
        const second = await resultsById(root, resources);
        const third = await resultsById(root, resources);
        for (const [id, result] of second) {
          // A folder that an earlier resource needed may be there only after the first run.
          if (first.get(id) !== "failed") expect({ id, result }).toEqual({ id, result: "ok" });
        }
        expect(third.size).toBe(first.size);
        for (const [id, result] of third)
          if (second.get(id) === "ok") expect({ id, result }).toEqual({ id, result: "ok" });
      });
    }),
    { numRuns: sampled(100) },
  );
});

test("RS-4 DY-1 a dry run leaves the tree as it is, and foresees what the run then does", async () => {
  await fc.assert(
    fc.property(catalog, meeting, async (before, resources) => {
      await inRoot(async (root) => {
        await applyIn(root, before);
        const tree = treeOf(root);
        const foreseen = await resultsById(root, resources, true);
        expect(treeOf(root)).toBe(tree);
        expect([...foreseen]).toEqual([...(await resultsById(root, resources))]);
      });
    }),
    { numRuns: sampled(40) },
  );
});

async function inRoot(use: (root: string) => Promise<void>): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), "vigo-test-"));
  try {
    await use(root);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function resultsById(root: string, resources: readonly Resource[], dryRun = false): Promise<Map<string, string>> {
  const results = new Map<string, string>();
  const { error } = await applyIn(root, resources, { dryRun, onResult: (id, result) => void results.set(id, result) });
  expect(error).toBeNull();
  const ordered = sortResources(resources);
  expect([...results.keys()].length).toBe(ordered.ok ? ordered.resources.map(resourceId).length : -1);
  return results;
}

/**
 * Whether two resources came to mean one entry by way of a link, or one is to be in what another wants gone; such a
 * catalog contradicts itself.
 */
function haveOnePlace(root: string, resources: readonly Resource[]): boolean {
  const places = resources.flatMap((one) =>
    "path" in one ? [{ place: placeOf(join(root, one.path)), ensure: one.ensure }] : [],
  );
  const [gone, kept] = ["absent", "present"].map((ensure) => places.filter((one) => one.ensure === ensure));
  const isWithin = kept?.some(({ place }) => gone?.some((other) => place.startsWith(`${other.place}/`)));
  return isWithin === true || new Set(places.map(({ place }) => place)).size < places.length;
}

function placeOf(path: string): string {
  try {
    return join(realpathSync(dirname(path)), basename(path));
  } catch {
    return path;
  }
}

function treeOf(root: string): string {
  const script = "find . -printf '%p %y %m %l %T@\\n' | sort; find . -type f -exec sha256sum {} + | sort";
  return execFileSync("sh", ["-c", script], { cwd: root }).toString();
}
