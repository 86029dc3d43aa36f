/** Reads a zip file with yauzl: entries that are stored or deflated, with the times that unzip gives them. */
import { isUtf8 } from "node:buffer";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import {
  fromRandomAccessReaderPromise,
  getFileNameLowLevel,
  RandomAccessReader,
  type Entry,
  type ExtraField,
  type ZipFile,
} from "yauzl";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { piecesOf, readAt, type Span } from "./archive-bytes.ts";
import { archiveLimits, badArchive, type Member } from "./archive-member.ts";

const madeOnUnix = 3;
const utf8Flag = 0x800;
/** The extra field in which older programs, such as the Finder of macOS, keep the times of access and change. */
const oldUnixField = 0x5855;
const types = { mask: 0o170000, file: 0o100000, directory: 0o040000, symlink: 0o120000 } as const;

/** Shows yauzl an open file from one position on, and leaves it open. */
class ShiftedReader extends RandomAccessReader {
  readonly #descriptor: number;
  readonly #shift: number;

  constructor(descriptor: number, shift: number) {
    super();
    this.#descriptor = descriptor;
    this.#shift = shift;
  }

  override createReadStream({ start, end }: Span): Readable {
    return Readable.from(piecesOf(this.#descriptor, this.#shift + start, this.#shift + end), { objectMode: false });
  }

  override read(to: Buffer, offset: number, length: number, at: number, done: (error: Error | null) => void): void {
    try {
      readAt(this.#descriptor, this.#shift + at, length).copy(to, offset);
    } catch (caught) {
      return done(caught as Error);
    }
    done(null);
  }
}

/** The members of the zip that lies in this span of an open file. Throws `Refused` (ARCHIVE_BAD). */
export async function* zipMembers(descriptor: number, { start, end }: Span): AsyncGenerator<Member, void> {
  try {
    // Yauzl would judge the names that it decodes, and unpacking.ts does that for all formats.
    const options = { decodeStrings: false };
    const zip = await fromRandomAccessReaderPromise(new ShiftedReader(descriptor, start), end - start, options);
    for await (const entry of zip.eachEntry()) yield await memberOf(zip, entry);
  } catch (caught) {
    throw explained(caught, "its list of entries is damaged");
  }
}

async function memberOf(zip: ZipFile, entry: Entry): Promise<Member> {
  const isUnix = entry.versionMadeBy >> 8 === madeOnUnix;
  const written = decoded(entry, entry.fileNameRaw, entry.extraFields);
  const name = isUnix ? written : written.replaceAll("\\", "/");
  const mode = isUnix ? entry.externalFileAttributes >>> 16 : 0;
  const type = name.endsWith("/") ? types.directory : mode & types.mask || types.file;
  const member = { name, mode: mode || (type === types.directory ? 0o755 : 0o644), modifiedS: timeOf(entry) };
  const size = entry.uncompressedSize;
  if (type === types.file) return { ...member, type: "file", size, content: contentOf(zip, entry) };
  if (type !== types.symlink) return { ...member, type: type === types.directory ? "directory" : "special" };
  if (size > archiveLimits.nameBytes) throw badArchive("the target of a link is too long");
  return { ...member, type: "symlink", target: decoded(entry, await buffer(contentOf(zip, entry)), []) };
}

/** Many programs write UTF-8 without setting its flag, so only other bytes are taken as code page 437. */
function decoded({ generalPurposeBitFlag }: Entry, name: Buffer, fields: ExtraField[]): string {
  return getFileNameLowLevel(isUtf8(name) ? utf8Flag : generalPurposeBitFlag, name, fields, true);
}

/** The exact time of an extra field; without one the time of DOS, which is taken in the machine's zone. */
function timeOf(entry: Entry): number {
  const old = entry.extraFields.find(({ id, data }) => id === oldUnixField && data.length >= 8);
  const seconds = old?.data.readInt32LE(4) ?? entry.getLastModDate().getTime() / 1_000;
  // The fields of Unix have 32 bits, so only the date of DOS tells a time after 2038 from one before 1970.
  const hasWrapped = seconds < 0 && entry.getLastModDate({ forceDosFormat: true }).getFullYear() >= 2038;
  return hasWrapped ? seconds + 2 ** 32 : seconds;
}

/** The checksum of the entry is not compared, since that of the whole file was. */
async function* contentOf(zip: ZipFile, entry: Entry): AsyncGenerator<Buffer> {
  if (entry.isEncrypted()) throw badArchive("it is encrypted");
  if (!entry.canDecodeFileData()) throw badArchive("it is packed by another method than deflate");
  if (entry.compressedSize === 0 && entry.uncompressedSize === 0) return;
  try {
    yield* await zip.openReadStreamPromise(entry);
  } catch (caught) {
    throw explained(caught, "an entry is damaged, or has another size than it says");
  }
}

/** The errors of yauzl are those without a code. */
function explained(caught: unknown, why: string): unknown {
  return caught instanceof Refused || systemCode(caught) !== undefined ? caught : badArchive(why);
}
