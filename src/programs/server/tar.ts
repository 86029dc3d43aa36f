/** Files as a tar archive (POSIX ustar): plain files, mode 0644, no times, no owners: equal files give equal bytes. */

export interface TarFile {
  /** Relative, with slashes; at most 255 characters. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

const block = 512;

export function tarOf(files: readonly TarFile[]): Uint8Array {
  const parts: Uint8Array[] = [];
  for (const file of files) {
    parts.push(headOf(file), file.bytes);
    const rest = file.bytes.length % block;
    if (rest > 0) parts.push(new Uint8Array(block - rest));
  }
  parts.push(new Uint8Array(block * 2));
  return new Uint8Array(Buffer.concat(parts));
}

function headOf({ name, bytes }: TarFile): Uint8Array {
  const [prefix, rest] = split(name);
  const head = Buffer.alloc(block);
  // The fields by offset: name 0, mode 100, owner 108, group 116, size 124, time 136, checksum 148 (blanks while it is
  // summed), type 156, magic 257, version 263, prefix of the name 345.
  head.write(rest, 0, 100, "utf8");
  head.write("0000644\0", 100);
  head.write("0000000\0", 108);
  head.write("0000000\0", 116);
  head.write(`${bytes.length.toString(8).padStart(11, "0")}\0`, 124);
  head.write("00000000000\0", 136);
  head.write("        ", 148);
  head.write("0", 156);
  head.write("ustar\0", 257);
  head.write("00", 263);
  head.write(prefix, 345, 155, "utf8");
  const sum = head.reduce((total, byte) => total + byte, 0);
  head.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  return head;
}

/** Names over 100 characters are split at a slash. */
function split(name: string): readonly [prefix: string, rest: string] {
  if (Buffer.byteLength(name) <= 100) return ["", name];
  for (let at = name.indexOf("/"); at > 0; at = name.indexOf("/", at + 1)) {
    const prefix = name.slice(0, at);
    const rest = name.slice(at + 1);
    if (Buffer.byteLength(prefix) <= 155 && Buffer.byteLength(rest) <= 100) return [prefix, rest];
  }
  throw new Error(`a name that no tar takes: ${name.slice(0, 300)}`);
}
