/**
 * The inner layer of a backup, and what a server sends: frames with a manifest, folders and files.
 *
 *   manifest (JSON) | entry (JSON), its content ..., empty frame | more entries ... | empty frame
 *
 * It cannot hold a link, a device, or a path outside the parts of a data directory, so a backup from a server that was
 * broken into writes nowhere else (BK-6).
 */
import { z } from "zod";
import { damaged, frameOf, FrameReader, type Bytes } from "./frames.ts";

/** The folders of a data directory that a backup holds. */
export const parts: readonly string[] = ["bolt", "secrets", "tls", "license", "stacks", "db"];

/** The names in `tls/`, wherever the server had these files. */
export const tlsNames = [
  ["certFile", "cert"],
  ["keyFile", "key"],
  ["caFile", "ca"],
  ["caKeyFile", "ca_key"],
] as const;

/** Later versions may add fields. */
const manifestSchema = z.object({
  name: z.string(),
  version: z.string(),
  createdMs: z.number().int().min(0).max(8e15),
  /** Null: standalone. */
  spannerId: z.string().nullable(),
  /** The address at which others reached the server's API. */
  url: z.url({ protocol: /^https$/u }),
  /** The owner of the data directory, by name if it has one. */
  user: z.string(),
  /** The text of server.yaml. */
  config: z.string(),
  /** Whether further backups are expected of the server. Stored by 0.7.0: none. */
  isRegular: z.boolean().optional(),
});
export type Manifest = z.infer<typeof manifestSchema>;

const entrySchema = z.object({
  /** `omitted` marks a path that held a link, a device or something unreadable. */
  type: z.enum(["folder", "file", "omitted"]),
  path: z.string().refine((path) => {
    const names = path.split("/");
    return parts.includes(names[0] ?? "") && names.every((name) => !/^\.{0,2}$/u.test(name) && !name.includes("\0"));
  }),
  mode: z.number().int().min(0),
});
export type Entry = z.infer<typeof entrySchema> & { readonly content?: Bytes };

function json(value: object): Buffer {
  return frameOf(Buffer.from(JSON.stringify(value)));
}

/** A folder must come before the entries in it. */
export async function* writeArchive(manifest: Manifest, entries: Iterable<Entry>): AsyncGenerator<Uint8Array> {
  yield json(manifest);
  for (const { content, ...entry } of entries) {
    yield json(entry);
    if (content !== undefined) for await (const chunk of content) yield frameOf(chunk);
    yield frameOf();
  }
  yield frameOf();
}

/** The archive as one of a series. Its server learns of the series only when the first backup has been written. */
export async function* asRegular(archive: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = new FrameReader(archive);
  try {
    yield json({ ...parse(manifestSchema.loose(), await reader.frame(), "its manifest"), isRegular: true });
    yield reader.held();
    yield* archive;
  } finally {
    await archive.return(undefined);
  }
}

export interface Contents {
  readonly files: number;
  /** The total size of the files, uncompressed. */
  readonly bytes: number;
  /** The paths of the first 100 omitted entries. */
  readonly omitted: readonly string[];
}

const omittedMax = 100;

export interface Archive {
  readonly manifest: Manifest;
  /** Reads the entries; it can be called once. Content that `visit` does not read is skipped. */
  readonly read: (visit?: (entry: Required<Entry>) => Promise<void>) => Promise<Contents>;
}

/** Rejects with `Refused` (BACKUP_DAMAGED), as `read` does. */
export async function openArchive(source: Bytes): Promise<Archive> {
  const reader = new FrameReader(source);
  const read: Archive["read"] = async (visit) => {
    const found = { files: 0, bytes: 0, omitted: [] as string[] };
    async function* counted(): AsyncGenerator<Buffer> {
      for await (const chunk of reader.untilEmpty()) {
        found.bytes += chunk.length;
        yield chunk;
      }
    }
    for await (const head of reader.untilEmpty()) {
      const entry = { ...parse(entrySchema, head, "an entry"), content: counted() };
      if (entry.type === "file") found.files++;
      if (entry.type === "omitted" && found.omitted.length < omittedMax) found.omitted.push(entry.path);
      await visit?.(entry);
      while ((await entry.content.next()).done !== true);
    }
    await reader.requireEnd();
    return found;
  };
  return { manifest: parse(manifestSchema, await reader.frame(), "its manifest"), read };
}

function parse<T>(schema: z.ZodType<T>, frame: Buffer, what: string): T {
  try {
    return schema.parse(JSON.parse(frame.toString()));
  } catch {
    throw damaged(`${what} is not valid`);
  }
}
