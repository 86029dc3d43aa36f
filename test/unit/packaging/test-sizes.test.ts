/** Which tests `npm test` runs. */
import { expect, test } from "vitest";
import { choiceOf, sizeOf } from "../../../src/packaging/ci/test-sizes.ts";

test.each([
  ["test/unit/core/machines/large.test.ts", "small"],
  ["test/unit/core/drain.medium.test.ts", "medium"],
  ["test/machines/failover.test.ts", "medium"],
  ["test/machines/copy.large.test.ts", "large"],
  ["test/bare/debian.test.ts", "large"],
])("%s is %s", (path, size) => {
  expect(sizeOf(path)).toBe(size);
});

test.each([
  ["", "small"],
  ["--bail 1 --reporter dot", "small"],
  ["--size=medium,large --project=e2e", "medium,large"],
  ["--bail 1 drain", "small,medium,large"],
  ["--silent test/machines", "small,medium,large"],
  ["--project=released", "small,medium,large"],
  ["-t DR-1", "small,medium,large"],
  ["--size=huge", undefined],
  ["--size medium", undefined],
])("the arguments '%s' run the sizes %s", (line, sizes) => {
  expect(choiceOf(line.match(/\S+/gu) ?? [])?.sizes.join()).toBe(sizes);
});
