/**
 * A `file` resource can take its content from a file in stacks/files, which it names with `source:`. When a policy is
 * read, this class checks each such file and adds its digest and size to the resource. Files that no resource names are
 * not read.
 */
import { isUtf8 } from "node:buffer";
import { closeSync, constants, fstatSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { closestWord } from "../../core/kernel/text.ts";
import { fileLimits } from "../../core/policy/file-source.ts";
import { escapeBraces } from "../../core/policy/fill.ts";
import { isSourcePath } from "../../core/policy/kinds/files.ts";
import { holdsPrivateKey } from "../../core/policy/private-keys.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import type { FileSource, Resource, ResourceOf } from "../../core/policy/resource.ts";
import { linesPath } from "../../core/policy/validity.ts";
import { digestOfOpen } from "../os/files.ts";
import { NotPlain, openPlainFile } from "../os/plain-file.ts";
import { systemCode } from "../os/refused.ts";
import type { Complaint } from "../yaml/problem.ts";
import { pullsFolder } from "./layout.ts";

const missing = "There is no such file in stacks/.";

/** `key`: it holds a private key. `closed`: other users may not read it. `pulled`: a pull may have closed it. */
type Privacy = "key" | "closed" | "pulled" | "open";

export class StacksFiles {
  readonly #folder: string | null;
  /** By path, the digest and size of each source that was looked at, or what is wrong with it. */
  readonly #found = new Map<string, FileSource | Complaint>();
  readonly #privacies = new Map<string, Privacy>();
  /** By path, the escaped texts of templates. */
  readonly #templates = new Map<string, string | Complaint>();
  #totalBytes = 0;

  /** `folder`: stacks/; null for crates that lie on no disk. */
  constructor(folder: string | null) {
    this.#folder = folder;
  }

  /** The resource with the source that its entry names by this path, or what is wrong with that. */
  withSource(resource: Resource, path: unknown): Resource | Complaint {
    if (resource.kind !== "file" && resource.kind !== "apt_repository") return resource;
    // The source of a file that is taken away may be gone already.
    if (typeof path !== "string" || resource.ensure === "absent") return resource;
    const source = this.#sourceAt(path);
    const found = "digest" in source ? this.#withSource(resource, source) : source;
    return "kind" in found ? found : { ...found, value: path };
  }

  /** The text of a template as a resource would have it; empty if there is none. */
  templateAt(path: string): string {
    const source = isSourcePath(path) ? this.#withFile(path, (descriptor) => fstatSync(descriptor)) : null;
    return source !== null && "size" in source ? escapeBraces(this.textOf({ path, size: source.size })) : "";
  }

  #sourceAt(path: string): FileSource | Complaint {
    return this.#found.getOrInsertComputed(path, () =>
      this.#withFile(path, (descriptor) => this.#measure(path, descriptor)),
    );
  }

  /**
   * Whether a source looks private, so that the review can warn when its resource sets no mode. If other users cannot
   * read envoys.vgo either, the source's mode comes from a strict umask and is ignored.
   */
  privacyOf({ path }: FileSource): Privacy {
    const isClosed = (status?: { readonly mode: number }): boolean =>
      status !== undefined && (status.mode & constants.S_IROTH) === 0;
    const statusOf = (name: string) => lstatSync(join(this.#folder ?? "", name), { throwIfNoEntry: false });
    const look = (descriptor: number): Privacy => {
      if (holdsPrivateKey(readFileSync(descriptor))) return "key";
      const status = fstatSync(descriptor);
      if (!isClosed(status) || isClosed(statusOf(linesPath))) return "open";
      // A pull writes files that only their owner and group can read.
      return (status.mode & constants.S_IRGRP) !== 0 && statusOf(pullsFolder) !== undefined ? "pulled" : "closed";
    };
    const found = this.#privacies.get(path) ?? this.#withFile(path, look);
    const privacy = typeof found === "string" ? found : "open";
    this.#privacies.set(path, privacy);
    return privacy;
  }

  /** The file with its source. The text of a template is copied into the policy, as if it stood in the crate. */
  #withSource(file: ResourceOf<"file" | "apt_repository">, source: FileSource): Resource | Complaint {
    if (file.kind !== "file" || file.template === undefined) return { ...file, source };
    const most = resourceLimits.contentBytes;
    if (source.size > most) return { message: `A template has at most ${most} bytes; leave \`template\` out.` };
    const refusal = {
      message: "This template is not UTF-8; save it as UTF-8. If it is no text, leave `template` out.",
    };
    const content = this.#templates.getOrInsertComputed(source.path, () =>
      this.#withFile(source.path, (descriptor) => {
        const bytes = readFileSync(descriptor);
        return isUtf8(bytes) ? escapeBraces(bytes.toString("utf8")) : refusal;
      }),
    );
    return typeof content === "string" ? { ...file, source, content } : content;
  }

  #measure(path: string, descriptor: number): FileSource | Complaint {
    const { size } = fstatSync(descriptor);
    const advice = "bring it as a package, or fetch it by a command";
    if (size > fileLimits.bytes) {
      return {
        message: `This file has ${size} bytes, and a source at most ${limitText(fileLimits.bytes)}; ${advice}.`,
      };
    }
    if (this.#totalBytes + size > fileLimits.totalBytes) {
      return { message: `With this file all sources have more than ${limitText(fileLimits.totalBytes)}; ${advice}.` };
    }
    this.#totalBytes += size;
    return { path, digest: digestOfOpen(descriptor, size), size };
  }

  /** Empty for a source that is too large for a template, or is no text. */
  textOf({ path, size }: Pick<FileSource, "path" | "size">): string {
    const bytes = size > resourceLimits.contentBytes ? null : this.#withFile(path, (open) => readFileSync(open));
    return Buffer.isBuffer(bytes) && isUtf8(bytes) ? bytes.toString("utf8") : "";
  }

  /** Opens a source for `use`, and closes it again. A file that cannot be read gives a complaint. */
  #withFile<T>(path: string, use: (descriptor: number) => T): T | Complaint {
    if (this.#folder === null) return { message: missing };
    try {
      const descriptor = openPlainFile(this.#folder, path);
      try {
        return use(descriptor);
      } finally {
        closeSync(descriptor);
      }
    } catch (caught) {
      return complaintOf(caught, this.#folder, path);
    }
  }
}

function limitText(bytes: number): string {
  return `${bytes} bytes (${bytes / 1_048_576} MiB)`;
}

function complaintOf(caught: unknown, folder: string, path: string): Complaint {
  if (caught instanceof NotPlain) return { message: `A source is a plain file, and ${caught.message}.` };
  const code = systemCode(caught);
  if (code === undefined) throw caught;
  if (code === "EACCES" || code === "EPERM")
    return { message: "The user of vigosrv may not read this file; give it to that user." };
  if (code !== "ENOENT" && code !== "ENOTDIR") return { message: `This file cannot be read: ${code}.` };
  const suggestion = closestWord(path, neighborsOf(folder, path));
  return { message: missing, ...(suggestion === undefined ? {} : { suggestion }) };
}

function neighborsOf(folder: string, path: string): readonly string[] {
  try {
    return readdirSync(join(folder, dirname(path))).map((name) => `${dirname(path)}/${name}`);
  } catch {
    return [];
  }
}
