/** Reads a stream of tar in the formats ustar and pax of POSIX, and with the long names and sparse files of GNU. */
import { archiveLimits, badArchive, pastLimit, type Member, type Piece } from "./archive-member.ts";

export const blockBytes = 512;
const extensionBytesMax = 1_048_576;
/** The map of a sparse file has two numbers for each stretch of data: its position and its length. */
const mapNumbersMax = 2_000_000;
const damagedMap = "the map of a sparse file in it is damaged";
/** Headers and padding take room beside the content. */
const streamBytesMax = archiveLimits.unpackedBytes + 8 * blockBytes * archiveLimits.entries;

/** Hands out a stream in pieces of given sizes. */
class Input {
  readonly #chunks: AsyncIterator<Buffer>;
  #held: Buffer = Buffer.alloc(0);
  position = 0;

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async hasMore(): Promise<boolean> {
    while (this.#held.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#held = next.value;
    }
    return true;
  }

  async *upTo(end: number): AsyncGenerator<Buffer> {
    if (end > streamBytesMax) throw pastLimit(`it holds more than ${archiveLimits.unpackedBytes} bytes`);
    while (this.position < end) {
      if (!(await this.hasMore())) throw badArchive(this.position < blockBytes ? noTar : "it is cut off");
      const piece = this.#held.subarray(0, end - this.position);
      this.#held = this.#held.subarray(piece.length);
      this.position += piece.length;
      yield piece;
    }
  }

  async read(length: number): Promise<Buffer> {
    const pieces: Buffer[] = [];
    for await (const piece of this.upTo(this.position + length)) pieces.push(piece);
    return Buffer.concat(pieces);
  }

  async skipTo(end: number): Promise<void> {
    for await (const piece of this.upTo(end)) void piece;
  }
}

const noTar = "it is neither tar nor zip; a plain file is fetched by `file` with `url`";

export async function* tarMembers(chunks: AsyncIterable<Buffer>): AsyncGenerator<Member> {
  const input = new Input(chunks);
  /** What the headers before this one say of it, by the keywords of pax. */
  let extended = new Map<string, string>();
  while (await input.hasMore()) {
    const header = await input.read(blockBytes);
    if (header.every((byte) => byte === 0)) return;
    if (!isTarHeader(header)) throw badArchive(input.position === blockBytes ? noTar : "a header in it is damaged");
    const flag = header.toString("latin1", 156, 157);
    const isExtension = "xgLK".includes(flag);
    // Links, devices and folders have no content, whatever their size says.
    const size = "123456".includes(flag)
      ? 0
      : Number((isExtension ? null : extended.get("size")) ?? numberAt(header, 124, 12));
    if (!isCount(size)) throw badArchive("a size in it is damaged");
    const map =
      flag === "S" ? await mapInHeaders(header, input) : extended.get("GNU.sparse.map")?.split(",").map(Number);
    const end = input.position + Math.ceil(size / blockBytes) * blockBytes;
    if (!isExtension) {
      const sparseSize =
        flag === "S"
          ? numberAt(header, 483, 12)
          : (extended.get("GNU.sparse.realsize") ?? extended.get("GNU.sparse.size"));
      const body =
        sparseSize === undefined
          ? { size, content: input.upTo(input.position + size) }
          : sparseBody(input, input.position + size, Number(sparseSize), map);
      yield memberOf(header, flag, extended, body);
      extended = new Map();
    } else if (size > extensionBytesMax) throw badArchive("a header in it is too long");
    else if (flag === "x") for (const [key, value] of recordsOf(await input.read(size))) extended.set(key, value);
    else if (flag !== "g") extended.set(flag === "L" ? "path" : "linkpath", textAt(await input.read(size), 0, size));
    await input.skipTo(end);
  }
}

interface Body {
  readonly size: number;
  readonly content: AsyncIterable<Piece>;
}

/** A file of `size` bytes whose data is stored up to `end`. If no header had its map, that stands before the data. */
function sparseBody(input: Input, end: number, size: number, known: readonly number[] | undefined): Body {
  if (!isCount(size)) throw badArchive("a size in it is damaged");
  async function* pieces(): AsyncGenerator<Piece> {
    const map = known ?? (await mapInContent(input, end));
    let reached = 0;
    for (let at = 0; at < map.length; at += 2) {
      const [start = -1, length = -1] = map.slice(at, at + 2);
      if (![start - reached, length, size - start - length, end - input.position - length].every(isCount))
        throw badArchive(damagedMap);
      yield { holeBytes: start - reached };
      yield* input.upTo(input.position + length);
      reached = start + length;
    }
    if (input.position !== end) throw badArchive(damagedMap);
    yield { holeBytes: size - reached };
  }
  return { size, content: pieces() };
}

/** GNU's own format has numbers of 12 bytes in the header, and after them a byte that announces a block with more. */
async function mapInHeaders(header: Buffer, input: Input): Promise<number[]> {
  const map: number[] = [];
  let part = header.subarray(386, 483);
  while (map.length <= mapNumbersMax) {
    for (let at = 0; at + 12 < part.length && part[at] !== 0; at += 12) map.push(numberAt(part, at, 12));
    if (part.at(-1) === 0) return map;
    part = (await input.read(blockBytes)).subarray(0, 505);
  }
  throw badArchive(damagedMap);
}

/** Format 1.0 has one decimal number a line, first that of the stretches, in as many whole blocks as that takes. */
async function mapInContent(input: Input, end: number): Promise<number[]> {
  const numbers: number[] = [];
  let rest = "";
  while (input.position < end && numbers.length <= mapNumbersMax && rest.length < blockBytes) {
    const lines = `${rest}${(await input.read(blockBytes)).toString("latin1")}`.split("\n");
    rest = lines.pop() ?? "";
    numbers.push(...lines.map(Number));
    const [stretches = -1] = numbers;
    if (!isCount(stretches)) break;
    if (numbers.length > 2 * stretches) return numbers.slice(1, 1 + 2 * stretches);
  }
  throw badArchive(damagedMap);
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 0;
}

function memberOf(header: Buffer, flag: string, extended: ReadonlyMap<string, string>, body: Body): Member {
  // GNU has other fields where POSIX has the prefix, and a blank in place of the zero byte.
  const prefix = header.toString("latin1", 257, 263) === "ustar\0" ? textAt(header, 345, 155) : "";
  const name =
    extended.get("GNU.sparse.name") ??
    extended.get("path") ??
    `${prefix}${prefix === "" ? "" : "/"}${textAt(header, 0, 100)}`;
  const modifiedS = Number(extended.get("mtime") ?? numberAt(header, 136, 12));
  const entry = { name, mode: numberAt(header, 100, 8), modifiedS };
  const target = extended.get("linkpath") ?? textAt(header, 157, 100);
  if (flag === "1" || flag === "2") return { ...entry, type: flag === "1" ? "hardlink" : "symlink", target };
  if (flag === "5" || flag === "D" || name.endsWith("/")) return { ...entry, type: "directory" };
  return "07S\0".includes(flag) ? { ...entry, type: "file", ...body } : { ...entry, type: "special" };
}

/** Each record is `LENGTH key=value` and a line feed, and its length counts all of that. */
function* recordsOf(bytes: Buffer): Generator<readonly [string, string]> {
  /** Format 0.0 of sparse files has a record for each number of the map, where 0.1 has one for all. */
  const map: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const blank = bytes.indexOf(" ", at);
    const equals = bytes.indexOf("=", blank);
    const end = at + Number(bytes.toString("latin1", at, blank));
    if (!(blank > at && equals > blank && end > equals && end <= bytes.length))
      throw badArchive("a header in it is damaged");
    const key = bytes.toString("utf8", blank + 1, equals);
    const value = bytes.toString("utf8", equals + 1, end - 1);
    if (/^GNU\.sparse\.(?:map|offset|numbytes)$/u.test(key)) map.push(value);
    else if (/^(?:path|linkpath|size|mtime|GNU\.sparse\.(?:name|size|realsize))$/u.test(key)) yield [key, value];
    at = end;
  }
  if (map.length > 0) yield ["GNU.sparse.map", map.join()];
}

/** Whether a block has its checksum: the sum of all bytes, with its own eight counted as blanks. */
export function isTarHeader(header: Buffer): boolean {
  return header.reduce((sum, byte, at) => sum + (at >= 148 && at < 156 ? 32 : byte), 0) === numberAt(header, 148, 8);
}

function textAt(bytes: Buffer, start: number, length: number): string {
  return bytes.toString("utf8", start, start + length).split("\0", 1)[0] ?? "";
}

/** Octal digits, or with the highest bit set a binary number. */
function numberAt(header: Buffer, start: number, length: number): number {
  const field = header.subarray(start, start + length);
  if (field[0] === 0x80) return field.subarray(1).reduce((sum, byte) => sum * 256 + byte, 0);
  return Number.parseInt(textAt(field, 0, length).trim() || "0", 8);
}
