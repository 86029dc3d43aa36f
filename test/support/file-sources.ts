/** Files for `source`: bytes that are no text, and how a policy names them. */
import { createHash } from "node:crypto";
import type { FileSource } from "../../src/core/policy/resource.ts";

export interface TestFile {
  readonly source: FileSource;
  readonly bytes: Uint8Array;
}

/** `content`: a text, or the number of bytes, which follow from the name. */
export function testFile(name: string, content: string | number): TestFile {
  const bytes = new Uint8Array(
    typeof content === "string"
      ? Buffer.from(content)
      : createHash("shake128", { outputLength: content }).update(name).digest(),
  );
  return { source: { path: `files/${name}`, digest: digestOf(bytes), size: bytes.length }, bytes };
}

export function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}
