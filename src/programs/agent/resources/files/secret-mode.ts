/** Keeps secrets and private keys out of files that all users can read, unless the policy gives that mode (SC-20). */
import type { Stats } from "node:fs";
import { Refused } from "../../../../adapters/os/refused.ts";
import { holdsPrivateKey } from "../../../../core/policy/private-keys.ts";
import type { FileResource, LineResource, Resource } from "../../../../core/policy/resource.ts";
import { pathOf } from "../../../../core/policy/subject.ts";
import type { ResourceContext } from "../context.ts";
import { modeBits } from "./attributes.ts";
import { modeText, type WantedRights } from "./ownership.ts";

export const newFileMode = 0o644;
const othersRead = 0o004;

export function isSecretLine(resource: Resource): resource is LineResource {
  if (resource.kind !== "line" || resource.ensure === "absent") return false;
  return resource.secrets !== undefined || holdsPrivateKey(Buffer.from(resource.line));
}

/** The mode of a new file that is given none. One with a secret is for its owner alone, also if a later line brings that. */
export function newModeOf(resource: FileResource | LineResource, content: Uint8Array, ctx: ResourceContext): number {
  const path = pathOf(resource);
  const getsSecret =
    ctx.isStrict && ctx.catalog.some((one) => one.kind === "line" && pathOf(one) === path && isSecretLine(one));
  return getsSecret || isSecret(resource, () => content) ? 0o600 : newFileMode;
}

/**
 * Throws `Refused` (MODE_NEEDED) if the resource has a secret for a file that others can read, even one that holds it
 * already. Taking their right away unasked could lock a service out of its own file. `content` is asked only if it decides.
 */
export function requirePrivate(
  resource: FileResource | LineResource,
  { mode }: WantedRights,
  current: Stats | null,
  content: () => Uint8Array | null,
  { isStrict }: ResourceContext,
): void {
  if (!isStrict || mode !== null || current === null || (current.mode & othersRead) === 0) return;
  if (!isSecret(resource, content)) return;
  const { path } = resource;
  const message =
    `All users can read this file, which has mode ${modeText(current.mode & modeBits)}, and the policy gives it a ` +
    "secret or private key but no mode. The file is unchanged.";
  const mend =
    resource.kind === "line" ? `\`- {file: ${path}, mode: "0600"}\` to the crate` : '`mode: "0600"` to the file';
  const next = `add ${mend}, or the mode and owner that its readers need, then run vigocli config publish`;
  throw new Refused({ code: "MODE_NEEDED", message, value: path, next });
}

function isSecret(resource: FileResource | LineResource, content: () => Uint8Array | null): boolean {
  // A secret in a URL is none in the file.
  if (resource.secrets !== undefined && !("url" in resource)) return true;
  return holdsPrivateKey(content() ?? new Uint8Array(0));
}
