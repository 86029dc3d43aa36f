/** Text as gzip in base64, the form in which pages carry their data and addresses carry a scenario. */

export async function pack(text: string): Promise<string> {
  const packed = new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"));
  const bytes = new Uint8Array(await new Response(packed).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCodePoint(byte)).join(""));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Takes both alphabets of base64. Rejects what is damaged, cut short, or longer than `lengthMax` once unpacked. */
export async function unpack(base64: string, lengthMax = Infinity): Promise<string> {
  const packed = atob(base64.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = new Uint8Array(packed.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = packed.charCodeAt(at);
  // Small pieces keep a text that is far too long from being unpacked in one go.
  const pieceBytes = lengthMax === Infinity ? bytes.length : 1_024;
  let offset = 0;
  const pieces = new ReadableStream<BufferSource>({
    pull: (to) => (offset < bytes.length ? to.enqueue(bytes.subarray(offset, (offset += pieceBytes))) : to.close()),
  });
  const reader = pieces.pipeThrough(new DecompressionStream("gzip")).pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    text += piece.value;
    if (text.length > lengthMax) throw new RangeError("The text is too long.");
  }
  return text;
}
