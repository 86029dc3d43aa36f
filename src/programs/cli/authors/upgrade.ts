/**
 * Signs an upgrade of agents. While authors are on, a machine installs only a program whose checksum they have signed.
 * The checksums come from a file of the user, never from a bolt (UP-6).
 */
import { resolve } from "node:path";
import { Refused } from "../../../adapters/os/refused.ts";
import { parseLists } from "../../../core/authors/list.ts";
import { programsBytes } from "../../../core/authors/programs.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { encodeSigning } from "../../../core/policy/codec.ts";
import { authorsOff } from "../../../core/protocol/policy.ts";
import { badUsage, type Session } from "../session.ts";
import { missingSignatures, noAuthor, signDuty, signersFor } from "./draft.ts";
import { askAuthors } from "./live.ts";
import { fileInput } from "../../../adapters/os/user-text.ts";

export interface UpgradeSigning {
  readonly pattern: string;
  readonly checksums?: string;
  readonly key?: readonly string[];
}

const digestsMax = 100;
const next = "add --checksums with the SHA256SUMS of the release, from a source that you trust";

/**
 * Checks that the user can sign, and returns a function that signs and gives the result in hex. Returns null while
 * authors are off.
 */
export async function prepareSigning(session: Session, options: UpgradeSigning): Promise<(() => string) | null> {
  const { host } = session;
  const { isOn, signing } = await askAuthors(session);
  const list = parseLists(signing?.lists ?? []).at(-1);
  if (!isOn || list === undefined) {
    // A user who gives --checksums expects machines to check them, and without authors they would not.
    if (options.checksums !== undefined) throw new Refused(authorsOff);
    return null;
  }
  if (options.checksums === undefined) {
    const message = "Machines take only a program whose checksum the policy's authors have signed.";
    throw new Refused({ code: "AUTHOR_NEEDED", message, next });
  }
  const bytes = programsBytes(list.hash, options.pattern, digestsIn(resolve(host.workingFolder, options.checksums)));
  const duty = { text: { bytes, signatures: [] }, namespace: "vigo-upgrade", lists: [list] } as const;
  const signers = signersFor(host, options.key ?? [], [duty]);
  if (missingSignatures([duty], signers) > 0)
    throw noAuthor([duty], `An upgrade needs the keys of ${list.need} of the authors at once`);
  return () => toHex(encodeSigning({ lists: [], release: signDuty(host, duty, signers), salt: new Uint8Array(0) }));
}

function digestsIn(path: string): string[] {
  const text = fileInput(path, 65_536, next);
  const digests = text.toLowerCase().match(/^[0-9a-f]{64}\b/gmu) ?? [];
  if (digests.length > 0 && digests.length <= digestsMax) return digests;
  throw badUsage(`A file of checksums has 1 to ${digestsMax} lines as sha256sum prints them.`, path, next);
}
