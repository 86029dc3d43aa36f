/**
 * The three sizes of test. `npm test` runs the small ones, `.ci/run` the medium ones too, and `npm run test:all` all.
 * A file has the size of its folder, unless it is named `*.medium.test.ts` or `*.large.test.ts`.
 */

export const sizes = ["small", "medium", "large"] as const;
export type Size = (typeof sizes)[number];

/** The folders below `test` whose tests start built programs. Each is a project of vitest, and they run in this order. */
export const folderSizes: Readonly<Record<string, Size>> = {
  bare: "large",
  monitoring: "large",
  rollout: "large",
  testbed: "large",
  machines: "medium",
  released: "medium",
  browser: "medium",
  e2e: "small",
};

/** `path` is relative to the checkout. The tests of all other folders are small. */
export function sizeOf(path: string): Size {
  return sizes.find((size) => path.endsWith(`.${size}.test.ts`)) ?? folderSizes[path.split("/")[1] ?? ""] ?? "small";
}

/** Splits the arguments of `npm test` into sizes and the arguments of vitest. Null if they name an unknown size. */
export function choiceOf(given: readonly string[]): { sizes: readonly string[]; words: readonly string[] } | null {
  const words = given.filter((word) => !word.startsWith("--size"));
  const asked = given
    .findLast((word) => word.startsWith("--size"))
    ?.slice("--size=".length)
    .split(",");
  if (asked?.some((word) => !sizes.some((size) => size === word)) === true) return null;
  // A word after an option may be its value, as in `--bail 1`.
  const isFile = (word: string, at: number): boolean =>
    !word.startsWith("-") && (word.includes("test/") || !/^-[^=]*$/u.test(words[at - 1] ?? ""));
  if (words.some((word, at) => isFile(word, at) || /^(?:--project|-t|--testNamePattern)\b/u.test(word)))
    return { sizes: asked ?? sizes, words };
  // The rules of the house belong to `npm run check`.
  return { sizes: asked ?? ["small"], words: ["--project=!tidy", ...words] };
}

/** The sizes that `npm test` has passed on to vitest. Vitest by itself runs all. */
export function chosenSizes(env: NodeJS.ProcessEnv): readonly string[] {
  return env["VIGO_TEST_SIZES"]?.split(",") ?? sizes;
}
