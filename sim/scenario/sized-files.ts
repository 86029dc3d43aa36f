/** Source files of given sizes for the sample policy. Their bytes follow from their name, size and edition alone. */
import { z } from "zod";
import { size } from "../../src/adapters/yaml/amounts.ts";
import { memoized } from "../../src/core/kernel/collections.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import { fileLimits } from "../../src/core/policy/file-source.ts";
import type { FileSource } from "../../src/core/policy/resource.ts";
import { name } from "./fields.ts";

export interface SampleFile extends FileSource {
  readonly bytes: Uint8Array;
}

const filesMax = 2_000;

const fileSet = z.strictObject({
  name: name("The file is /srv/scenario/NAME, and several are NAME-1 and so on.").default("data"),
  size: size({ minBytes: 16, maxBytes: fileLimits.bytes }),
  count: z.int().min(1).max(filesMax).default(1),
  edition: z.int().min(1).max(1_000_000).default(1).describe("Another edition has other bytes."),
});
export type FileSet = z.output<typeof fileSet>;

function namesIn({ name: stem, count }: FileSet): string[] {
  return count === 1 ? [stem] : Array.from({ length: count }, (_, at) => `${stem}-${at + 1}`);
}

function faultOf(sets: readonly FileSet[]): string | null {
  const names = ["page", ...sets.flatMap(namesIn)];
  if (names.length > filesMax + 1) return `A version has at most ${filesMax} such files; lower a count.`;
  const twice = names.toSorted().find((one, at, sorted) => one === sorted[at + 1]);
  if (twice !== undefined) return `Two files are named ${twice}; give each entry a name of its own.`;
  const bytes = sets.reduce((sum, one) => sum + one.count * one.size, 0);
  return bytes > fileLimits.totalBytes ? "The files of a policy have at most 256MiB; lower a size or a count." : null;
}

export const fileSets = z
  .union([fileSet, z.array(fileSet).min(1).max(20)])
  .transform((given, context) => {
    const sets = [given].flat();
    const message = faultOf(sets);
    if (message !== null) context.addIssue({ code: "custom", message });
    return sets;
  })
  .describe(
    "Source files for the sample policy: one entry or a list, each with size, and perhaps count, name, edition.",
  );

export function fileSetText({ name: stem, size: bytes, count, edition }: FileSet): string {
  return `${stem} (${count > 1 ? `${count} of ` : ""}${bytes}B${edition > 1 ? `, edition ${edition}` : ""})`;
}

/** The latest files, so that versions share those that they have in common. */
const made = new Map<string, SampleFile>();
let madeBytes = 0;
const madeBytesMax = 67_108_864;

export const filesIn: (sets: readonly FileSet[]) => readonly SampleFile[] = memoized((sets: readonly FileSet[]) =>
  sets.flatMap((set) => namesIn(set).map((one) => fileOf(`files/${one}`, set))),
);

function fileOf(path: string, { size: length, edition }: FileSet): SampleFile {
  const key = `${path} ${length} ${edition}`;
  const held = made.get(key);
  if (held !== undefined) return held;
  // Parts of a file differ from each other, because their length is no multiple of this text's.
  const text = encodeUtf8(`${sha256Hex(key, 60)}\n`);
  const bytes = new Uint8Array(length);
  bytes.set(text.subarray(0, length));
  for (let filled = text.length; filled < length; filled *= 2) bytes.copyWithin(filled, 0, filled);
  if (madeBytes + length > madeBytesMax) {
    made.clear();
    madeBytes = 0;
  }
  madeBytes += length;
  const file = { path, bytes, digest: sha256Hex(bytes), size: length };
  made.set(key, file);
  return file;
}
