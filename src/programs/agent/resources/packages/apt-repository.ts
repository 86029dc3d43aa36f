/**
 * The `apt_repository` resource: an entry in the deb822 format, and a keyring that counts for this entry alone.
 *
 *   get the key -> have apt try both (apt-trial.ts) -> write the keyring, then the entry -> fetch the lists
 */
import { constants } from "node:fs";
import { Refused } from "../../../../adapters/os/refused.ts";
import { sha256Hex } from "../../../../core/kernel/digest.ts";
import { repositoryForms, repositoryPath } from "../../../../core/policy/kinds/apt-repository.ts";
import { isRightsOnly, resourceId, type ResourceOf } from "../../../../core/policy/resource.ts";
import { foldersAbove, pathOf } from "../../../../core/policy/subject.ts";
import { checkPath, hasEntry, ok, type CheckResult, type EntryChange, type ResourceContext } from "../context.ts";
import { fetchedContent } from "../downloads/fetched-file.ts";
import { contentDiff } from "../files/difference.ts";
import { readEntry, removeEntry, statusOf, statusOfKind, writeEntry } from "../files/entry.ts";
import { newFileMode } from "../files/secret-mode.ts";
import { makeParents, parentRights } from "../files/parent-folders.ts";
import { sourcedContent } from "../files/sourced-file.ts";
import { isKeyringOf, isOwnKeyring, keyringOf } from "./apt-keyring.ts";
import { requireUsable } from "./apt-trial.ts";

type Repository = ResourceOf<"apt_repository">;

/** Enough for the largest key of stacks/files, in armor. */
const bytesMax = 25_165_824;
const rights = { mode: newFileMode, uid: null, gid: null } as const;

export function checkRepository(repository: Repository, ctx: ResourceContext): CheckResult {
  requireSound(repository);
  if (repository.ensure === "absent") return checkAbsent(repository, ctx);
  const { name, key, architectures = [] } = repository;
  const isReal = ctx.tree.root === null;
  if (isReal && !hasEntry("/etc/apt", ctx)) {
    const message = "This machine has no apt; give the repository a `when` that leaves such machines out.";
    throw new Refused({ code: "NO_APT", message, value: name });
  }
  const path = repositoryPath(repository);
  const keyPath = keyringPath(repository);
  const digest = keyDigest(repository);
  const held = digest === undefined ? null : heldKeyring(keyPath, digest, ctx);
  const lacksKey = digest !== undefined && held === null;
  const entry = (at = keyPath): string => entryText(repository, digest === undefined ? repository.signedBy : at);
  const before = bytesAt(path, ctx);
  const content = Buffer.from(entry());
  const isListed = before?.equals(content) === true;
  if (isListed && !lacksKey) return ok;
  const atHand = key === undefined ? held : keyringOf(Buffer.from(key), name);
  const files = [...(lacksKey ? [keyPath] : []), ...(isListed ? [] : [path])];
  const folders = [...new Set(files.flatMap(foldersAbove))].filter((folder) => !hasEntry(folder, ctx));
  const leaves: EntryChange[] = [
    ...folders.map((one) => ({ kind: "directory", path: one, rights: parentRights }) as const),
    ...files.map((one) => ({ kind: "file", path: one, rights, bytes: one === path ? content : null }) as const),
  ];
  const apply = async (): Promise<void> => {
    const keyring = digest === undefined ? null : (atHand ?? keyringOf(await fetchKey(repository, ctx), name));
    if (isReal) await requireUsable({ name, keyring, entry, architectures }, ctx.run);
    makeParents(folders, ctx);
    for (const one of files)
      ctx.tree.within(one, (at) => writeEntry(at, one === path ? content : Buffer.from(keyring ?? ""), rights));
    if (isReal) await ctx.apt.fetchLists();
  };
  const parts = files.map((one) => (one === path ? "entry" : "key")).join(" and ");
  const preview = [
    ...(isReal ? ["first has to be fetched and verified by apt"] : []),
    ...(isListed ? [] : [contentDiff(path, before, content)]),
  ].join("\n");
  return { type: "differs", summary: `new ${before === null ? "repository" : parts}`, preview, leaves, apply };
}

/** Apt ignores the lists of a source that is gone, so they need not be fetched again. */
function checkAbsent(repository: Repository, ctx: ResourceContext): CheckResult {
  const entry = repositoryPath(repository);
  const keyring = keyringPath(repository);
  const paths = [
    ...(bytesAt(entry, ctx) === null ? [] : [entry]),
    ...(isOwnKeyring(bytesAt(keyring, ctx)?.toString() ?? "") ? [keyring] : []),
  ];
  if (paths.length === 0) return ok;
  const apply = (): void => {
    for (const path of paths) ctx.tree.within(path, (at) => removeEntry(at, "file"));
  };
  return { type: "differs", summary: "removed", leaves: paths.map((path) => ({ kind: "absent", path })), apply };
}

function keyringPath({ name }: Repository): string {
  return `/etc/apt/keyrings/${name}.asc`;
}

/** Undefined for a repository that brings no key. */
function keyDigest({ key, source, keySha256 }: Repository): string | undefined {
  return key === undefined ? (source?.digest ?? keySha256?.toLowerCase()) : sha256Hex(Buffer.from(key));
}

function fetchKey({ source, keyUrl = "", keySha256 = "" }: Repository, ctx: ResourceContext): Promise<Uint8Array> {
  return source === undefined ? fetchedContent({ url: keyUrl, sha256: keySha256 }, ctx) : sourcedContent(source, ctx);
}

/** The keyring on the machine, if it is the wanted one and apt's own user can read it; else null. */
function heldKeyring(path: string, digest: string, ctx: ResourceContext): string | null {
  const rival = ctx.catalog.find((one) => pathOf(one) === path && !isRightsOnly(one));
  if (rival !== undefined) {
    const message = "Another resource manages the keyring of this repository; drop it, or name it with `signed_by`.";
    throw new Refused({ code: "REPOSITORY_BAD", message, value: resourceId(rival) });
  }
  const text = bytesAt(path, ctx)?.toString();
  if (text === undefined || !isKeyringOf(text, digest)) return null;
  return ((ctx.tree.within(path, statusOf)?.mode ?? 0) & constants.S_IROTH) === 0 ? null : text;
}

function bytesAt(path: string, ctx: ResourceContext): Buffer | null {
  return checkPath(ctx, path, "absent", (at) => at && statusOfKind(at, "file") && readEntry(at, bytesMax).bytes);
}

function entryText(repository: Repository, signedBy: string | undefined): string {
  const { name, types = ["deb"], url, suite, components, architectures } = repository;
  const fields = {
    Types: types.join(" "),
    URIs: url,
    Suites: suite,
    Components: components?.join(" "),
    Architectures: architectures?.join(" "),
    "Signed-By": signedBy,
  };
  const lines = Object.entries(fields).map(([field, value = ""]) => (value === "" ? "" : `${field}: ${value}\n`));
  return `# Kept by vigo (apt_repository ${name}); changes made here are undone.\n${lines.join("")}`;
}

/** A publish cannot check a field that has a fact in it. */
function requireSound(repository: Repository): void {
  const { name, url = "", suite = "", components = [], architectures = [], signedBy = [] } = repository;
  const refusal = (message: string, value: string): Refused => new Refused({ code: "REPOSITORY_BAD", message, value });
  if (!repositoryForms.name.test(name)) throw refusal("Apt would ignore a repository of this name.", name);
  if (repository.ensure === "absent") return;
  if (!repositoryForms.url.test(url)) throw refusal("The `url` is no address, or has a password.", name);
  const odd = [suite, components, architectures, signedBy].flat().find((one) => !repositoryForms.words.test(one));
  if (odd !== undefined) throw refusal("A field of the repository is empty, or no word.", odd);
  if (suite.endsWith("/") !== (components.length === 0))
    throw refusal("A suite needs `components`, unless it ends in a /: a flat repository has none.", suite);
}
