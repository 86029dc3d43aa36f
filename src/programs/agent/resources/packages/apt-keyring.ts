/**
 * The keyring of an apt repository. Apt tells the form of a keyring by its file name, and a key's form is unknown until it
 * is fetched, so every key is written in ASCII armor (RFC 4880, 6.2). A comment ties the keyring to the digest of what it
 * was made from, so that a run checks it without fetching anything.
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import { sha256Hex } from "../../../../core/kernel/digest.ts";

const begin = "-----BEGIN PGP PUBLIC KEY BLOCK-----";
const end = "-----END PGP PUBLIC KEY BLOCK-----";
const heading = `${begin}\nComment: Kept by vigo `;
/** The first byte of a public key packet, in the old formats and the new one. */
const publicKeyTags: ReadonlySet<number | undefined> = new Set([0x98, 0x99, 0x9a, 0xc6]);

/** The keyring for a key in either form. Throws `Refused` (REPOSITORY_BAD). */
export function keyringOf(key: Uint8Array, repository: string): string {
  const packets = publicKeyTags.has(key[0]) ? Buffer.from(key) : packetsIn(Buffer.from(key).toString());
  if (publicKeyTags.has(packets[0])) return armored(packets, sha256Hex(key));
  const message = "The key of this repository is no public key of OpenPGP; give one as `gpg --export` writes it.";
  throw new Refused({ code: "REPOSITORY_BAD", message, value: repository });
}

/** Whether this keyring was made from the key with this digest, and has not been edited. */
export function isKeyringOf(text: string, digest: string): boolean {
  return text === armored(packetsIn(text), digest);
}

export function isOwnKeyring(text: string): boolean {
  return text.startsWith(heading);
}

/** A file may have several blocks, with other text around them. Headers and checksums are no lines of Base64. */
function packetsIn(text: string): Buffer {
  const blocks = text.split(begin).slice(1);
  return Buffer.concat(
    blocks.map((block) => {
      const lines = block.slice(0, Math.max(0, block.indexOf(end))).split(/[\r\n]/u);
      return Buffer.from(lines.filter((line) => /^[A-Za-z0-9+/]+=*$/u.test(line.trim())).join(""), "base64");
    }),
  );
}

function armored(packets: Buffer, digest: string): string {
  const lines = packets.toString("base64").match(/.{1,64}/gu) ?? [];
  const seal = sha256Hex(digest + sha256Hex(packets), 40);
  return [heading + seal, "", ...lines, `=${checksumOf(packets)}`, end, ""].join("\n");
}

function checksumOf(packets: Buffer): string {
  let crc = 0xb704ce;
  for (const byte of packets) {
    crc ^= byte << 16;
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ ((crc & 0x800000) === 0 ? 0 : 0x1864cfb);
  }
  return Buffer.from([crc >> 16, crc >> 8, crc]).toString("base64");
}
